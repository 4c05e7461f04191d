package org.quorumsgd.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Summary;

/** The command that takes a table to a model, as a user types it, in a JVM of its own. */
public final class TableCommands {
    private final Launcher launcher;
    private final Path table;
    private @Nullable Path run;

    public TableCommands(Launcher launcher, Path table) {
        this.launcher = launcher;
        this.table = table;
    }

    /** Returns the seconds of {@code train DATA --label}. */
    public double train(String label, String master) {
        Path out;
        try {
            out = Files.createTempDirectory(launcher.scratch(), "train");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        run = out.resolve("run");
        ProcessBuilder typed = new ProcessBuilder(launcher.quorum(), "train", table.toString());
        typed.command()
                .addAll(List.of("--label", label, "--master", master, "--out", out.toString(), "--run-id", "run"));
        // What bin/quorum has told this process, it would take for the user's own.
        typed.environment().keySet().removeAll(List.of("LOG4J_CONFIGURATION_FILE", "QUORUM_JAR", "SPARK_SUBMIT_OPTS"));
        if (launcher.sparkHome().endsWith("target/spark-home")) {
            typed.environment().keySet().removeAll(List.of("SPARK_HOME", "SPARK_CONF_DIR"));
            if (launcher.sparkHome().endsWith("spark-4/target/spark-home")) {
                typed.environment().put("QUORUM_SPARK", "4");
            }
        }
        long begin = System.nanoTime();
        WholeCommand.run(typed, launcher.logs().resolve("train-" + table.getFileName() + ".log"), line -> {});
        return (System.nanoTime() - begin) * 1e-9;
    }

    /** Returns the summary of the last training. */
    public Summary summary() {
        Path file = Objects.requireNonNull(run).resolve("summary.json");
        try {
            return Summary.fromJson(file.toString(), Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
