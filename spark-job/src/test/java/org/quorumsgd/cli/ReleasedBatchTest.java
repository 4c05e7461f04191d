package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.RoundsTable;

/**
 * night-0.1.zip is what version 0.1 wrote, but for its reports: the batch {@code night}, told to end while three runs were at work, and in
 * {@code undisturbed} what came of the same runs when left alone. The quadratic has the same bits on every processor.
 */
final class ReleasedBatchTest {
    /** By the round after which each was interrupted: in step, on a clock, without a server. */
    private static final Map<String, Integer> INTERRUPTED =
            Map.of("together", 53, "on-a-clock", 60, "without-server", 12);

    @TempDir
    private Path directory;

    @BeforeEach
    void unpack() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("night-0.1.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    @Test
    void itGoesOnFromItsCheckpointsToTheBitsOfThatVersion() {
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
            assertThat(run("night", label).quorum())
                    .as(label)
                    .isEqualTo(run("undisturbed", label).quorum());
            assertThat(measured(run("night", label)))
                    .as(label)
                    .isNotEmpty()
                    .isEqualTo(measured(run("undisturbed", label)));
        }
    }

    @Test
    void itsRunsAreReported() {
        Path page = directory.resolve("page.html");

        InProcess report = InProcess.run("report", directory.resolve("night").toString(), "--to=" + page);

        assertThat(report.exitCode()).as("%s", report).isZero();
        assertThat(page).content().contains(INTERRUPTED.keySet());
    }

    /** Of every twentieth round: the last one before an interruption has a row too. */
    private static List<List<Double>> measured(RunFiles run) {
        return run.rows(RoundsTable.SCHEMA).stream()
                .filter(row -> row.whole(RoundsTable.ROUND) % 20 == 0)
                .map(row -> List.of(row.number(RoundsTable.TRAIN_LOSS), row.number(RoundsTable.SPREAD)))
                .toList();
    }

    private RunFiles run(String batch, String label) {
        return new RunFiles(directory.resolve(batch).resolve(label));
    }
}
