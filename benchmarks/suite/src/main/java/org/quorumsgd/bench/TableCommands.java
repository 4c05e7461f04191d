package org.quorumsgd.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Summary;

/** The commands that take a table to a model and to scores, each in a JVM of its own. */
public final class TableCommands {
    private final Launcher launcher;
    private final Path table;
    private @Nullable Path run;
    private double trainSeconds;

    public TableCommands(Launcher launcher, Path table) {
        this.launcher = launcher;
        this.table = table;
    }

    /** Returns the seconds of {@code init} and {@code train} together. */
    public double train() {
        Path configuration = fresh("table.conf");
        long begin = System.nanoTime();
        new WholeCommand(launcher, "init", table, List.of("--label", "label", "--to", configuration.toString()))
                .run(line -> {});
        long between = System.nanoTime();
        run = new WholeCommand(launcher, "train", configuration, List.of("--master", "local[2]"))
                .run(List.of(), line -> {});
        trainSeconds = (System.nanoTime() - between) * 1e-9;
        return (System.nanoTime() - begin) * 1e-9;
    }

    /** Returns the seconds of {@code train DATA --label}. */
    public double trainAtOnce(String label, String master) {
        long begin = System.nanoTime();
        run = new WholeCommand(launcher, "train", table, List.of("--label", label, "--master", master))
                .run(List.of(), line -> {});
        return (System.nanoTime() - begin) * 1e-9;
    }

    /** Returns how many seconds of {@link #train()} the command {@code train} took the last time. */
    public double trainSeconds() {
        return trainSeconds;
    }

    /** Returns the seconds of {@code score} on the whole table, with the model that was trained last. */
    public double score() {
        List<String> options = List.of(
                "--data",
                table.toString(),
                "--keep",
                "label",
                "--to",
                fresh("scores.parquet").toString(),
                "--master",
                "local[2]");
        long begin = System.nanoTime();
        new WholeCommand(launcher, "score", Objects.requireNonNull(run), options).run(line -> {});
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

    private Path fresh(String name) {
        try {
            return Files.createTempDirectory(launcher.scratch(), "table").resolve(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
