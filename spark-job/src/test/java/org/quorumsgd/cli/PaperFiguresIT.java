package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
final class PaperFiguresIT {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"1, 5b7a0a085c0fc693", "2, ca655cdab941e9f3", "3, 87ec23f43355c3da", "5, 844ddadb946bedd7"})
    void theSimulationsKeepTheirResults(int figure, String hash) {
        // The tests' JVM options leave out the optimising compiler, without which vectors are very slow.
        try (JobProcess job = JobProcess.start(
                directory,
                "env",
                "-u",
                "SPARK_SUBMIT_OPTS",
                JobProcess.REPOSITORY.resolve("bin/quorum").toString(),
                "simulate",
                JobProcess.REPOSITORY
                        .resolve("conf/paper/fig-" + figure + ".conf")
                        .toString(),
                "--out=" + directory,
                "--run-id=f")) {
            assertThat(job.exitCode()).as(job.logs()).isZero();
            assertThat(job.out()).noneMatch(line -> line.startsWith("Warning"));
        }
        assertThat(directory.resolve("f/summary.json")).content().contains(hash);
    }
}
