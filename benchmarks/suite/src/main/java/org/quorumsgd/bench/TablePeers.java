package org.quorumsgd.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the Python programs of {@code benchmarks/tables}, with the interpreter that {@code PYSPARK_PYTHON} names. */
public record TablePeers(Launcher launcher) {
    private static final String MODULES = "pandas, pyarrow, pyspark, sklearn, xgboost";

    /** The peers bring their own Spark, and choose their threads themselves. */
    private static final List<String> UNSET =
            List.of("SPARK_HOME", "OMP_NUM_THREADS", "LOG4J_CONFIGURATION_FILE", "SPARK_SUBMIT_OPTS", "SPARK_CONF_DIR");

    /** Returns what is missing to run the programs, or null. */
    public @Nullable String obstacle() {
        if (!Files.exists(Path.of(command("make_table.py").get(1)))) {
            return "no sources in " + launcher.root();
        }
        return Launcher.imports(Launcher.sparksPython(), MODULES)
                ? null
                : "PYSPARK_PYTHON must name a Python that has " + MODULES;
    }

    /** Writes the synthetic table unless it exists, and returns its directory. */
    public Path table(int rows) {
        Path table = launcher.scratch().resolve("rows-" + rows);
        if (!Files.exists(table)) {
            run(command("make_table.py", Integer.toString(rows), table.toString()), line -> {});
        }
        return table;
    }

    /** The seconds from the start of Python to a model, and that model's test log loss. */
    public record Fit(double seconds, double loss) {}

    public Fit fitXgboost(Path table, String label, String master) {
        long begin = System.nanoTime();
        double[] found = new double[2];
        run(command("xgboost_spark.py", table.toString(), label, master), line -> {
            if (line.equals("fitted")) {
                found[0] = (System.nanoTime() - begin) * 1e-9;
            } else if (line.matches("\\d+\\.\\d+")) {
                found[1] = Double.parseDouble(line);
            }
        });
        return new Fit(found[0], found[1]);
    }

    private List<String> command(String program, String... arguments) {
        String file =
                launcher.root().resolve("benchmarks/tables").resolve(program).toString();
        return Stream.concat(Stream.of(Launcher.sparksPython(), file), Stream.of(arguments))
                .toList();
    }

    private void run(List<String> command, Consumer<String> lines) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeAll(UNSET);
        WholeCommand.run(builder, launcher.logs().resolve("python.log"), lines);
    }
}
