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

/** {@code train DATA --label COLUMN} on separate executors. */
@Tag("cluster")
final class TableOnExecutorsIT {
    @TempDir
    private Path directory;

    private JobProcess train(String... arguments) {
        return train(List.of(), List.of(arguments));
    }

    private JobProcess train(List<String> sparkOptions, List<String> arguments) {
        List<String> options = new ArrayList<>(JobProcess.localOptions());
        options.addAll(sparkOptions);
        List<String> command = JobProcess.submission(directory, "local-cluster[2,2,1024]", options);
        command.add("train");
        command.addAll(arguments);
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

    /** A round uses few rows of the embedding, so the quorum variable travels as patches while the run is spread. */
    @Tag("long")
    @Test
    void aRunWhoseExecutorIsNotReplacedContinuesSharded() throws IOException {
        Path jvmOptions = Files.createFile(directory.resolve("jvm.options"));
        List<String> spark = List.of("--conf", "spark.executorEnv.JDK_JAVA_OPTIONS=@" + jvmOptions);
        RunFiles killed = new RunFiles(directory.resolve("killed"));
        try (JobProcess job = train(spark, withText("killed"))) {
            job.await("a checkpoint", () -> Files.exists(directory.resolve("killed/checkpoints/round-000000005")));
            assertThat(job.logs()).doesNotContain("so it is sharded");
            Files.writeString(jvmOptions, "-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup"); // of the replacement
            job.executors().get(0).destroyForcibly();
            job.endsWith(ExitCode.DONE);
            assertThat(job.logs()).contains("Task slots are missing", "so it is sharded");
        }
        assertThat(killed.quorum().length).as("a sparse embedding").isGreaterThan(16 * 32_768);
        assertThat(killed.manifest().resumptions()).singleElement().matches(restart -> restart.afterRound() >= 5);
        InProcess local = InProcess.run(
                Stream.concat(Stream.of("train"), withText("alone").stream()).toArray(String[]::new));
        assertThat(local.exitCode()).as("%s", local).isZero();
        assertThat(killed.summary().quorumSha256())
                .isEqualTo(new RunFiles(directory.resolve("alone")).summary().quorumSha256());
    }

    private List<String> withText(String run) {
        return List.of(
                "SELECT sin(id) x, concat('a', id, ' b', id, ' c', id) u, sin(id) > 0 y FROM range(200000)",
                "--label=y",
                "--out=" + directory,
                "--run-id=" + run,
                "--set=agents=3",
                "--set=groups=1",
                "--set=data.column-kinds=[\"u=text\"]",
                "--set=algorithm=local-sgd",
                "--set=model.hidden=[8]",
                "--set=batch-size=8",
                "--set=rounds=25",
                "--set=coupling.period=2",
                "--set=checkpoint.every-rounds=5");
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
