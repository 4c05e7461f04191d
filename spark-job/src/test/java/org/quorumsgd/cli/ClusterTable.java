package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A small table that is trained on and scored in this JVM, as the reference for the same commands on a cluster. */
public record ClusterTable(Path directory) {
    private static final int ROWS = 300;

    /** Writes the table as a CSV file. */
    public static Path write(Path file) throws IOException {
        List<String> lines = new ArrayList<>(List.of("id,amount,region,churn"));
        for (int id = 0; id < ROWS; id++) {
            int amount = id * 37 % 101;
            lines.add(id + "," + (id % 17 == 0 ? "" : amount + ".5") + ","
                    + List.of("north", "south", "east").get(id % 3) + ","
                    + (amount + 20 * (id % 3) > 70 ? "yes" : "no"));
        }
        Files.createDirectories(file.getParent());
        return Files.write(file, lines);
    }

    /** Returns a configuration that trains on the table at this path. */
    public static String configuration(String path, String model) {
        return """
                agents = 2, batch-size = 8, rounds = 6, coupling.period = 2, theory.lanczos-steps = 0, probe.every-epochs = 0
                data { format = table, path = "%s", label-column = churn, features = [amount, region] }
                %s
                """.formatted(path, model);
    }

    /** Returns the arguments that score a table and write a directory of CSV files. */
    public static List<String> score(String run, String data, String to) {
        return List.of("score", run, "--data", data, "--keep", "id", "--to", to, "--to-format", "csv");
    }

    /** Asserts that a run and its scores are those of the same commands in local mode. */
    public void assertSameAsLocal(String model, RunFiles run, Path scores) throws IOException {
        assertSameAs(configuration(write(directory.resolve("customers.csv")).toString(), model), run, scores);
    }

    /** Does the same for any configuration that trains on {@code customers.csv} of this directory. */
    void assertSameAs(String configuration, RunFiles run, Path scores) throws IOException {
        String table = directory.resolve("customers.csv").toString();
        Path file = Files.writeString(directory.resolve("local.conf"), configuration);
        Path local = directory.resolve("run");
        Path localScores = directory.resolve("scores");
        succeed(List.of("train", file.toString(), "--out", directory.toString(), "--run-id", "run"));
        succeed(score(local.toString(), table, localScores.toString()));

        assertThat(run.summary().quorumSha256())
                .isEqualTo(new RunFiles(local).summary().quorumSha256());
        assertThat(run.manifest().bitExact()).isTrue();
        assertThat(lines(scores)).hasSize(ROWS + 1).isEqualTo(lines(localScores));
    }

    private static void succeed(List<String> command) {
        InProcess ended = InProcess.run(command.toArray(String[]::new));
        assertThat(ended.exitCode()).as("%s", ended).isZero();
    }

    /** Returns the header and the rows of all parts. */
    private static Set<String> lines(Path scores) throws IOException {
        Set<String> lines = new TreeSet<>();
        try (DirectoryStream<Path> parts = Files.newDirectoryStream(scores, "part-*.csv")) {
            for (Path part : parts) {
                lines.addAll(Files.readAllLines(part));
            }
        }
        return lines;
    }
}
