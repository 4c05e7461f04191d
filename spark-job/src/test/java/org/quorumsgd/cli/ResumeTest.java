package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.RunStatus;

/** An interrupted run goes on to the bits, and the tables, of an undisturbed one. */
final class ResumeTest {
    private static final int AGENTS = 3;

    @TempDir
    private Path directory;

    private Path configuration = Path.of("");
    private RunFiles interrupted = new RunFiles(Path.of(""));

    @BeforeEach
    void interruptARun() throws IOException, InterruptedException {
        configuration = Files.writeString(directory.resolve("resume.conf"), """
                agents = %d, algorithm = easgd, batch-size = 8, lineage.cut-every-rounds = 4
                coupling { period = 2, velocity-gain = 1 }
                quorum { filter = second-order, average = polyak }
                # An epoch is 5 steps, after each of which some agent's learning rate may be divided.
                data.train-limit = 150
                learning-rate { schedule = plateau, plateau-epochs = 1, plateau-tolerance = 0.1 }
                model { preset = boffi-cnn, channels = [2, 2, 2], fully-connected = 8, dropout = 0.3 }
                checkpoint.every-rounds = 3, theory.lanczos-steps = 2
                """.formatted(AGENTS));
        interrupted = new RunFiles(directory.resolve("run"));
        InProcess run = InProcess.interruptedAfter(8, interrupted, () -> train("run", "--set", "rounds=1000000"));
        assertThat(run.exitCode()).as("%s", run).isEqualTo(ExitCode.INTERRUPTED.code);
    }

    @Test
    void goesOnToTheBitsOfAnUndisturbedRunThoughItsAgentsMove() throws IOException {
        assertResumedEqualsUndisturbed("spread", "packed");
    }

    @Tag("slow")
    @Test
    void passesOverADamagedCheckpoint() throws IOException {
        Path newest = checkpoints().get(1);
        Path vector = newest.resolve("agent-00001-velocity.npy");
        byte[] bytes = Files.readAllBytes(vector);
        bytes[bytes.length - 1] ^= 1;
        Files.write(vector, bytes);
        assertResumedEqualsUndisturbed("sharded", "spread");
    }

    @Tag("slow")
    @Test
    void beginsAnewWhenNoCheckpointIsIntact() throws IOException {
        for (Path checkpoint : checkpoints()) {
            Files.delete(checkpoint.resolve("quorum.npy"));
        }
        assertResumedEqualsUndisturbed("auto", "auto");
    }

    @Test
    void goesOnFromTheRowsOfTheCheckpointWhenTheTablesAreGone() throws IOException {
        for (String table : List.of("rounds.csv", "agents.csv", "layers.csv")) {
            Files.delete(directory.resolve("run").resolve(table));
        }
        assertResumedEqualsUndisturbed("auto", "auto");
    }

    @Test
    void refusesAConfigurationThatWouldGiveOtherBits() {
        InProcess resumed = train(
                "run", "--resume", "--set", "seed=2", "--set", "coupling.gain=0.5", "--set", "data.train-limit=500");
        assertThat(resumed.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(resumed.err())
                .containsExactly(
                        "Invalid seed: 2 (expected 1, as in the run to resume)",
                        "Invalid coupling.gain: 0.5 (expected 1.0, as in the run to resume)",
                        "Invalid data.train-limit: 500 (expected 150, as in the run to resume)");
        assertThat(interrupted.manifest().status()).isEqualTo(RunStatus.INTERRUPTED);
    }

    @Test
    void aRunThatEndsWhereItStoodLacksNothing() throws IOException {
        String length = "rounds=" + interrupted.summary().rounds();
        assertThat(train("run", "--resume", "--set", length).exitCode()).isZero();
        assertThat(interrupted.summary().testError()).isNotNull();

        // As a driver leaves it that is killed between the manifest and the report.
        Files.delete(directory.resolve("run/report.html"));
        Files.createDirectory(directory.resolve("run/checkpoints"));
        assertThat(train("run", "--resume", "--set", length).out())
                .containsExactly("Run run is done; nothing to resume");
        assertThat(interrupted.names()).contains("report.html");
        assertThat(directory.resolve("run/checkpoints")).doesNotExist();
    }

    @Test
    void aRunToResumeNeedsAName() {
        InProcess resumed = InProcess.run("train", configuration.toString(), "--resume", "--out", directory.toString());
        assertThat(resumed.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(resumed.err()).containsExactly("Invalid --run-id: none (expected the run to resume)");
    }

    /** The interrupted run was packed. */
    private void assertResumedEqualsUndisturbed(String placement, String ofUndisturbed) throws IOException {
        long rounds = interrupted.summary().rounds() + 7;
        String length = "rounds=" + rounds;
        Instant begun = interrupted.manifest().start();
        InProcess resumed = train(
                "run", "--resume", "--set", length, "--set", "checkpoint.keep=5", "--set", "placement=" + placement);
        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        assertThat(interrupted.manifest().start()).isEqualTo(begun);
        assertThat(interrupted.manifest().resumptions()).hasSize(1);
        assertThat(train("undisturbed", "--set", length, "--set", "placement=" + ofUndisturbed)
                        .exitCode())
                .isZero();

        RunFiles undisturbed = new RunFiles(directory.resolve("undisturbed"));
        assertThat(interrupted.summary().quorumSha256())
                .isEqualTo(undisturbed.summary().quorumSha256());
        assertThat(interrupted.rows(RoundsTable.SCHEMA))
                .extracting(row -> row.whole(RoundsTable.ROUND))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, rounds).boxed().toList());
        assertThat(interrupted.rows(RoundsTable.SCHEMA))
                .extracting(row -> row.number(RoundsTable.SPREAD))
                .containsExactlyElementsOf(undisturbed.rows(RoundsTable.SCHEMA).stream()
                        .map(row -> row.number(RoundsTable.SPREAD))
                        .toList());
        assertThat(interrupted.rows(AgentsTable.SCHEMA)).hasSize((int) rounds * AGENTS);
        assertThat(interrupted.manifest().status()).isEqualTo(RunStatus.DONE);
        assertThat(interrupted.names()).noneMatch(name -> name.startsWith("checkpoints"));
        assertThat(train("run", "--resume", "--set", length).out())
                .containsExactly("Run run is done; nothing to resume");
        InProcess longer = train("run", "--resume", "--set", "rounds=" + (rounds + 1));
        assertThat(longer.err())
                .containsExactly("Invalid number of rounds: " + (rounds + 1) + " (expected at most " + rounds
                        + ", after which run run has ended; a longer one is a new run)");
        assertThat(longer.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
    }

    /** Oldest first. */
    private List<Path> checkpoints() throws IOException {
        try (Stream<Path> paths = Files.list(directory.resolve("run/checkpoints"))) {
            List<Path> found = paths.filter(
                            path -> path.getFileName().toString().startsWith("round-"))
                    .sorted()
                    .toList();
            assertThat(found).hasSize(2);
            return found;
        }
    }

    private InProcess train(String runId, String... more) {
        List<String> arguments = new ArrayList<>(List.of("train", configuration.toString()));
        arguments.addAll(List.of("--out", directory.toString(), "--run-id", runId));
        arguments.addAll(List.of(more));
        return InProcess.run(arguments.toArray(String[]::new));
    }
}
