package org.quorumsgd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.cli.Oracle;

/** Checkpoints that no count of rounds asks for: on decommissioning and by elapsed time. */
@Tag("cluster")
final class LeavingExecutorIT {
    private static final int AGENTS = 3;

    @TempDir
    private Path directory;

    /** On one executor with two cores, sharded agents also share a slot. */
    @ParameterizedTest
    @CsvSource({"spread, 2, 1", "sharded, 2, 1", "sharded, 1, 2", "packed, 1, 2"})
    void decommissioningWritesACheckpoint(String placement, int executors, int cores) throws IOException {
        Path configuration = write("checkpoint.every-seconds = 0, placement = " + placement);
        String master = "local-cluster[" + executors + "," + cores + ",1024]";
        try (FaultyRun run = FaultyRun.start(
                directory, configuration, "--master", master, "--conf", "spark.decommission.enabled=true")) {
            run.awaitRound(3);
            Storage storage = new Storage.Disk(directory);
            assertThat(storage.checkpoints()).isEmpty();
            ProcessHandle executor = run.awaitExecutors(executors).get(0);
            long done = run.roundsSoFar();

            Signals.send("PWR", executor.pid());

            run.job().await("a checkpoint", () -> !storage.checkpoints().isEmpty());
            executor.destroyForcibly();
            if (!placement.equals("spread")) {
                run.job()
                        .await(
                                "a restart",
                                () -> !run.files().manifest().resumptions().isEmpty());
            }
            assertThat(run.logged("collect at VerifyingTasks") > 0).isEqualTo(placement.equals("sharded"));
            assertEndsUndisturbed(run, configuration);
            assertThat(run.files().manifest().resumptions()).allMatch(each -> each.afterRound() >= done);
        }
    }

    @Test
    void elapsedTimeWritesACheckpointAndCutsTheLineage() throws IOException {
        Path configuration =
                write("checkpoint.every-seconds = 0.5, lineage.cut-every-rounds = 1000000, placement = spread");
        try (FaultyRun run = FaultyRun.start(directory, configuration)) {
            run.awaitCheckpoint();
            run.job().await("two cuts", () -> run.logged("Checkpointing took") >= 2);
            run.awaitExecutors(2).get(0).destroyForcibly();
            run.job().await("Spark has seen it", () -> run.executorsEnded() > 0);
            assertEndsUndisturbed(run, configuration);
        }
    }

    private static void assertEndsUndisturbed(FaultyRun run, Path configuration) throws IOException {
        run.assertEndsWhole(run.endSoon(), AGENTS);
        assertThat(run.sha256()).isEqualTo(Oracle.sha256(configuration));
    }

    private Path write(String settings) throws IOException {
        return Files.writeString(directory.resolve("run.conf"), """
                seed = 7, agents = %d, batch-size = 8, rounds = 1000000, checkpoint.every-rounds = 1000000, coupling.period = 4
                data.train-limit = 200, evaluation.every-epochs = 1000, probe.every-epochs = 0, theory.lanczos-steps = 0
                model { preset = mlp, hidden = [64], dropout = 0.3 }
                %s
                """.formatted(AGENTS, settings));
    }
}
