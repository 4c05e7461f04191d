package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands as the driver of YARN's cluster mode runs them, whose working directory is its container's. No YARN is needed to refuse. */
final class LostOutputTest {
    private static final String RELATIVE = "target/lost";

    @TempDir
    private static Path directory;

    @BeforeAll
    static void train() throws IOException {
        String run = "problem = quadratic, agents = 2, rounds = 2";
        Files.writeString(directory.resolve("run.conf"), run);
        Files.writeString(directory.resolve("batch.conf"), run + ", batch.runs = [{ label = a }]");
        Files.writeString(directory.resolve("simulation.conf"), "agents = 2");
        InProcess trained =
                InProcess.run(words("train @/run.conf --out @ --run-id run").toArray(String[]::new));
        assertThat(trained.exitCode()).as("%s", trained).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "train @/run.conf --out, output directory",
        "train @/missing.csv --label y --out, output directory",
        "batch @/batch.conf --out, output directory",
        "simulate @/simulation.conf --out, output directory",
        "init @/missing.csv --to, --to",
        "export @/run --to, --to",
        "report @/run --to, --to"
    })
    void aPlaceInTheDriversContainerIsRefusedBeforeAnyWork(String command, String setting) {
        InProcess refused;
        System.setProperty("spark.submit.deployMode", "cluster");
        try {
            refused = InProcess.runOn("yarn", words(command + " " + RELATIVE).toArray(String[]::new));
        } finally {
            System.clearProperty("spark.submit.deployMode");
        }

        assertThat(refused.err())
                .containsExactly(
                        "Invalid " + setting + ": file:" + Path.of(RELATIVE).toAbsolutePath()
                                + " (expected a place that outlasts the driver, such as one on HDFS, S3 or a shared volume;"
                                + " this one is deleted with the driver's container)");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(Path.of(RELATIVE)).doesNotExist();
    }

    private static Stream<String> words(String command) {
        return Stream.of(command.split(" ")).map(word -> word.replace("@", directory.toString()));
    }
}
