package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.RoundsTable;

/**
 * night-0.1.zip is what version 0.1 wrote, but for its reports: the batch {@code night}, told to end while three runs were at work, and in
 * {@code undisturbed} what came of the same runs when left alone.
 */
final class ReleasedBatchTest {
    /** By the round after which each was interrupted: in step, on a clock, without a server. */
    private static final Map<String, Integer> INTERRUPTED =
            Map.of("together", 53, "on-a-clock", 60, "without-server", 12);

    @TempDir
    private Path directory;

    @BeforeEach
    void unpack() throws IOException {
        Archives.unpack(Archives.OF_TABLES.resolve("night-0.1.zip"), directory);
    }

    @Test
    void itGoesOnFromItsCheckpointsToNearTheLossesOfThatVersion() {
        InProcess batch = InProcess.run(
                "batch",
                directory.resolve("night.conf").toString(),
                "--out=" + directory,
                "--run-id=night",
                "--resume");

        assertThat(batch.exitCode()).as("%s", batch).isZero();
        assertThat(batch.out()).contains("4 runs to do, 1 done before");
        INTERRUPTED.forEach(
                (label, round) -> assertThat(run("night", label).manifest().resumptions())
                        .as(label)
                        .singleElement()
                        .matches(resumption -> resumption.afterRound() == round));
        for (String label : List.of("done", "together", "on-a-clock", "without-server", "not-begun")) {
            assertThat(measured(run("night", label)))
                    .as(label)
                    .isNotEmpty()
                    .zipSatisfy(
                            measured(run("undisturbed", label)),
                            (is, was) -> assertThat(is).isCloseTo(was, withinPercentage(5)));
        }
    }

    /** Returns the loss of every twentieth round: the last one before an interruption has a row too. */
    private static List<Double> measured(RunFiles run) {
        return run.rows(RoundsTable.SCHEMA).stream()
                .filter(row -> row.whole(RoundsTable.ROUND) % 20 == 0)
                .map(row -> row.number(RoundsTable.TRAIN_LOSS))
                .toList();
    }

    private RunFiles run(String batch, String label) {
        return new RunFiles(directory.resolve(batch).resolve(label));
    }
}
