package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** What a command logs under spark-submit if nobody has configured logging. */
@Tag("cluster")
final class PlainSubmitIT {
    @TempDir
    private Path directory;

    @Test
    void neitherDriverNorExecutorLogsItsRounds() throws IOException {
        assertQuietDriver(directory, "local-cluster[1,2,1024]", JobProcess.localOptions());

        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.endsWith("stderr")))
                    .singleElement()
                    .satisfies(
                            log -> assertThat(log).content().contains(" INFO ").doesNotContain("Running task"));
        }
    }

    static void assertQuietDriver(Path directory, String master, List<String> options) throws IOException {
        Path file = Files.writeString(
                directory.resolve("run.conf"),
                "problem = quadratic, agents = 2, rounds = 5, placement = spread, theory.lanczos-steps = 0");
        List<String> command =
                new ArrayList<>(List.of("env", "SPARK_CONF_DIR=" + Files.createDirectory(directory.resolve("empty"))));
        command.addAll(JobProcess.submission(directory, master, options));
        command.addAll(List.of("train", file.toString(), "--out=" + directory));
        try (JobProcess job = JobProcess.start(directory, command.toArray(String[]::new))) {
            job.endsWith(ExitCode.DONE);
            assertThat(job.out()).anyMatch(line -> line.startsWith("round 5/5 "));
            assertThat(job.err()).noneMatch(line -> line.matches("(?i).* info .*"));
        }
    }
}
