package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;

/** A signal to {@code bin/quorum} ends the run after its round, with everything written that resuming it needs. */
@Tag("cluster")
final class InterruptionIT {
    private static final int AGENTS = 2;

    @TempDir
    private Path directory;

    @Test
    void signalEndsTheRunAfterItsRoundAndResumingItGivesTheBitsOfAnUndisturbedRun() throws IOException {
        interruptARun("INT", "local[2]");
    }

    @Test
    void signalEndsSimulationsWithoutTablesAndSaysSo() throws IOException {
        interruptSimulations("HUP", "local[2]");
    }

    /** FaultMatrixIT ends its runs on such executors by SIGTERM. */
    @Tag("long")
    @Test
    void aSignalInterruptsARunOnASeparateExecutor() throws IOException {
        interruptARun("HUP", "local-cluster[1,2,1024]");
    }

    @Tag("long")
    @Test
    void aSignalEndsSimulationsOnASeparateExecutor() throws IOException {
        interruptSimulations("INT", "local-cluster[1,2,1024]");
    }

    private void interruptARun(String signal, String master) throws IOException {
        Path configuration = Files.writeString(
                directory.resolve("long.conf"),
                "placement = spread, agents = %d, rounds = 1000000, batch-size = 8, lineage.cut-every-rounds = 2, model.hidden = [16]"
                        .formatted(AGENTS));
        RunFiles run = new RunFiles(directory.resolve("run"));
        try (JobProcess job = JobProcess.start(directory, command("train", configuration, master))) {
            job.await("round 5", () -> run.roundsSoFar() >= 5);
            job.signal(signal);
            job.endsWith(ExitCode.INTERRUPTED);
            assertThat(job.out()).anyMatch(line -> line.startsWith("interrupted after "));
            assertThat(job.logs()).doesNotContain("Exception");
        }
        Summary summary = run.summary();
        assertThat(summary.status()).isEqualTo(RunStatus.INTERRUPTED);
        assertThat(run.manifest().status()).isEqualTo(RunStatus.INTERRUPTED);

        assertThat(summary.quorumSha256()).isEqualTo(QuorumHash.sha256(run.quorum()));
        assertThat(run.rows(RoundsTable.SCHEMA))
                .extracting(row -> row.whole(RoundsTable.ROUND))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, summary.rounds()).boxed().toList());
        assertThat(run.rows(AgentsTable.SCHEMA)).hasSize((int) summary.rounds() * AGENTS);
        assertThat(run.names()).contains("model.zip", "rounds.parquet", "agents.parquet");
        String checkpoint = String.format(Locale.ROOT, "checkpoints/round-%09d", summary.rounds());
        assertThat(run.names())
                .filteredOn(name -> name.startsWith("checkpoints/"))
                .contains(checkpoint + "/state.json")
                .allMatch(name -> name.startsWith(checkpoint) || name.startsWith("checkpoints/rows"));
        assertThat(run.names()).noneMatch(name -> name.startsWith(".") || name.endsWith(".crc"));

        long rounds = summary.rounds() + 7;
        Files.writeString(configuration, ", rounds = " + rounds, StandardOpenOption.APPEND);
        assertThat(finish(configuration)).isEqualTo(Oracle.sha256(configuration));
        assertThat(run.rows(RoundsTable.SCHEMA))
                .extracting(row -> row.whole(RoundsTable.ROUND))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, rounds).boxed().toList());
    }

    private void interruptSimulations(String signal, String master) throws IOException {
        Path configuration = Files.writeString(
                directory.resolve("long.conf"),
                "simulation { steps = 200000, simulations = 20000, gains = [0, 1], measure-every-steps = 10000 }");
        RunFiles run = new RunFiles(directory.resolve("run"));
        try (JobProcess job = JobProcess.start(directory, command("simulate", configuration, master))) {
            job.await("progress", () -> job.out().stream().anyMatch(line -> line.contains(" parts done after ")));
            job.signal(signal);
            job.endsWith(ExitCode.INTERRUPTED);
            assertThat(job.out()).anyMatch(line -> line.equals("interrupted"));
            assertThat(job.logs()).doesNotContain("Exception");
        }
        assertThat(run.names()).containsExactlyInAnyOrder("manifest.json", "summary.json");
        assertThat(run.manifest().status()).isEqualTo(RunStatus.INTERRUPTED);
        assertThat(run.summary().status()).isEqualTo(RunStatus.INTERRUPTED);
        assertThat(run.summary().steps()).isZero();
        assertThat(run.summary().quorumSha256()).isNull();

        // SimulateCommandTest resumes a short one.
        InProcess other = InProcess.run(
                "simulate",
                configuration.toString(),
                "--out=" + directory,
                "--run-id=run",
                "--resume",
                "--set=simulation.simulations=1");
        assertThat(other.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(other.err()).singleElement().asString().contains("simulation.simulations", "20000");
    }

    /** Goes on with the run in this JVM, to its end; gives the hash of the quorum. */
    private String finish(Path configuration) {
        InProcess train = InProcess.run(
                "train", configuration.toString(), "--out", directory.toString(), "--run-id", "run", "--resume");
        assertThat(train.exitCode()).as("%s", train).isZero();
        Summary summary = new RunFiles(directory.resolve("run")).summary();
        assertThat(summary.status()).isEqualTo(RunStatus.DONE);
        return Objects.requireNonNull(summary.quorumSha256());
    }

    private String[] command(String name, Path configuration, String master) {
        // Where the tests run in the background SIGINT is ignored, which processes inherit.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT,TERM,HUP"));
        command.add("SPARK_HOME=" + JobProcess.sparkHome(directory));
        // The job is on the class path.
        command.add("QUORUM_JAR=spark-internal");
        command.add(JobProcess.REPOSITORY.resolve("bin/quorum").toString());
        command.addAll(List.of(name, configuration.toString(), "--out", directory.toString(), "--run-id", "run"));
        command.addAll(List.of("--master", master, "--"));
        command.addAll(JobProcess.localOptions());
        // All that there are: the first job waits 30 s for cores that never come.
        command.addAll(List.of("--conf", "spark.cores.max=2"));
        return command.toArray(String[]::new);
    }
}
