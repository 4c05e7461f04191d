package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.driver.ExitCode;

/** {@code train DATA --label COLUMN} on separate executors. */
@Tag("cluster")
final class TableOnExecutorsIT {
    @TempDir
    private Path directory;

    private JobProcess train(String... arguments) {
        List<String> command = JobProcess.submission(directory, "local-cluster[2,2,1024]", JobProcess.localOptions());
        command.add("train");
        command.addAll(List.of(arguments));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    @Test
    void everySlotGetsAnAgentAndAKilledExecutorChangesNothing() {
        String rows = "SELECT sin(id) x, cos(3 * id) z, sin(id) > cos(3 * id) y FROM range(220000)";
        String[] small = {"--set=model.hidden=[8]", "--set=rounds=30", "--set=coupling.period=2"};
        String out = "--out=" + directory;
        RunFiles killed = new RunFiles(directory.resolve("killed"));
        try (JobProcess job = train(rows, "--label=y", out, "--run-id=killed", small[0], small[1], small[2])) {
            job.await("a round has ended", () -> job.logs().contains("round 1/30"));
            job.executors().get(0).destroyForcibly();
            job.endsWith(ExitCode.DONE);
            assertThat(job.logs()).contains("Agents: 4, for 4 task slots", "Lost executor");
        }
        InProcess local = InProcess.run(
                "train", rows, "--label=y", out, "--run-id=alone", "--set=agents=4", small[0], small[1], small[2]);

        assertThat(local.exitCode()).as("%s", local).isZero();
        assertThat(killed.summary().quorumSha256())
                .isEqualTo(new RunFiles(directory.resolve("alone")).summary().quorumSha256());
    }

    @Test
    void anOutputDirectoryThatExecutorsDoNotSeeIsRejectedBeforeAnyRowIsRead() {
        String own = "/proc/self/cwd/target/unshared"; // another directory in each process
        try (JobProcess job =
                train("SELECT id x, int(raise_error('read')) y FROM range(9)", "--label=y", "--out=" + own)) {
            job.endsWith(ExitCode.INVALID_INPUT);
            assertThat(job.err())
                    .anyMatch(line -> line.startsWith("Invalid output directory: file:" + own
                            + " (expected a directory that the driver and all executors share"));
        }
        assertThat(Path.of(own)).doesNotExist();
    }
}
