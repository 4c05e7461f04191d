package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.Summary;

/** Whole runs of the table preset, on tables whose only signal is in one kind of column. */
final class TablePresetTest {
    static final String PINNED_TABLE =
            "SELECT id * 37 % 101 x, concat('c', id % 5) city, if(id * 37 % 101 > 50 + id % 7 * 3, 'high', 'low') y FROM range(600)";
    static final String PINNED_SETTINGS =
            "agents = 6, groups = 2, batch-size = 8, model.hidden = [16], epochs = 24, coupling.period = 1";

    /** The hash of the run with that table and those settings, which {@link CoreJarIT} and {@link OneHashIT} expect of other JVMs. */
    static final String PINNED_SHA256 = "10dc1033fc540c9cd67598b149517c99594110cfbcdd25011055cdc17c04f3b7";

    private static final String SMALL =
            "agents = 2, groups = 1, batch-size = 32, model.hidden = [16], coupling.period = 20\n";

    @TempDir
    private static Path directory;

    private static InProcess train(String id, String query, String settings, String... more) throws IOException {
        Path file = Files.writeString(
                directory.resolve(id + ".conf"),
                "model.preset = table, data { label-column = y, table = \"%s\" }\n%s".formatted(query, settings));
        List<String> arguments =
                new ArrayList<>(List.of("train", file.toString(), "--out", directory.toString(), "--run-id", id));
        arguments.addAll(List.of(more));
        return InProcess.run(arguments.toArray(String[]::new));
    }

    private static Summary summary(String id) {
        return new RunFiles(directory.resolve(id)).summary();
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "categories | SELECT concat('zip', id % 1500) zip, sin(id) x, pmod(hash(id % 1500), 2) y FROM range(24000)",
                "words | SELECT concat('order ', id, if(id % 2 = 0, ' came late', ' was fine'), ' thanks') note, id % 2 y FROM range(1500)",
                "weekends | SELECT date_add(date'2020-01-06', int(id)) day, id % 7 > 4 y FROM range(1500)"
            })
    void itLearnsFromEachKindOfColumnAndScoresAsItWasTested(String id, String query) throws IOException {
        InProcess train = train(id, query, SMALL + "epochs = 8, data.split-by = random");
        assertThat(train.exitCode()).as("%s", train).isZero();
        assertThat(summary(id).testError()).isLessThan(0.05);
        assertThat(InProcess.run("score", directory.resolve(id).toString()).out())
                .anyMatch(line -> line.matches(
                        String.format(Locale.ROOT, " +loss +%.4f", summary(id).testLoss())));
    }

    /** So few steps leave the network far from the rate. Events are rarer among the heavy rows. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cross-entropy | 1 | = | probability[1]",
                "cross-entropy | 2 | > | probability[1]",
                "logistic | 1 | > | prediction",
                "poisson | 2 | = | prediction",
                "squared | 1 | = | prediction"
            })
    void aRareEventHasItsWeightedRateOnTheTrainingRows(String loss, int groups, String test, String prediction)
            throws IOException {
        String id = loss + groups;
        String query = "SELECT sin(id) x, if(id < 10000, 1, 9) w, int(pmod(hash(id), if(id < 10000, 50, 400)) " + test
                + " 0) y, if(id < 20000, 'train', 'validation') part FROM range(24000)";
        InProcess train = train(
                id,
                query,
                "agents = 2, groups = %d, epochs = 2, batch-size = 256, model.loss = %s, data { split-column = part, weight-column = w }"
                        .formatted(groups, loss));
        assertThat(train.exitCode()).as("%s", train).isZero();
        Path rows = directory.resolve(id + "-rows");
        Path scores = directory.resolve(id + "-scores");
        try (SparkSession spark = ObjectivesTest.session()) {
            spark.sql(query).where("part = 'train'").write().parquet(rows.toString());
        }
        InProcess score = InProcess.run("score", directory.resolve(id).toString(), "--data=" + rows, "--to=" + scores);
        assertThat(score.exitCode()).as("%s", score).isZero();
        try (SparkSession spark = ObjectivesTest.session()) {
            assertThat(spark.read()
                            .parquet(scores.toString())
                            .selectExpr("sum(w * (" + prediction + " - y)) / least(sum(w * y), sum(w * (1 - y)))")
                            .first()
                            .getDouble(0))
                    .isCloseTo(0, within(0.02));
        }
    }

    /** Every operation of this run is exactly rounded in a fixed order, so its hash is the same on all processors and JVMs. */
    @Tag("slow")
    @Test
    void aRunHasOneHashAndOneBestEpochWhereverItRunsAndHoweverItIsInterrupted()
            throws IOException, InterruptedException {
        String query = PINNED_TABLE;
        String settings = PINNED_SETTINGS;
        assertThat(train("packed", query, settings).exitCode()).isZero();
        assertThat(summary("packed").quorumSha256()).isEqualTo(PINNED_SHA256);

        RunFiles files = new RunFiles(directory.resolve("resumed"));
        InProcess interrupted = InProcess.interruptedAfter(3, files, () -> {
            try {
                return train("resumed", query, settings, "--set", "placement=spread");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        assertThat(interrupted.exitCode()).as("%s", interrupted).isEqualTo(ExitCode.INTERRUPTED.code);
        assertThat(train("resumed", query, settings, "--resume").exitCode()).isZero();
        assertThat(summary("resumed").quorumSha256())
                .isEqualTo(summary("packed").quorumSha256());
        assertThat(summary("resumed").delivered())
                .isNotNull()
                .isEqualTo(summary("packed").delivered());
    }

    @Test
    void checkPrintsWhatWasChosenAndNotWhatWasGiven() throws IOException {
        Path file = Files.writeString(
                directory.resolve("check.conf"),
                "agents = 32, epochs = 3, model.preset = table, data { label-column = y, table = \"SELECT id x, id % 2 y FROM range(500)\" }");
        assertThat(InProcess.run("check", file.toString()).out().stream()
                        .dropWhile(line -> !line.startsWith("Chosen for this run")))
                .contains("  groups = 8", "  algorithm = diloco", "  learning-rate.over-epochs = 3.0")
                .noneMatch(line -> line.startsWith("  epochs"));
    }
}
