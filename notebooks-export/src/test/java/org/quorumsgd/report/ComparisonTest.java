package org.quorumsgd.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.RoundsTable;

/** Which runs are compared with each other, and by what. */
class ComparisonTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String TABLE = "'data': {'format': 'table', 'path': 'rows.csv'}";

    @TempDir
    private Path batch;

    private int runs;

    @Test
    void theStatedMetricRanksAndEverySentenceNamesItsMetric() throws IOException {
        for (int seed = 1; seed <= 3; seed++) {
            String stated = "'selection': {'metric': 'balanced-accuracy'}";
            summarize(run("plain", seed, 0.1, stated), "'validation_measures': {'balanced_accuracy': 0.5" + seed + "}");
            summarize(
                    run("weighted", seed, 0.3, stated),
                    "'validation_measures': {'balanced_accuracy': 0.7" + 2 * seed
                            + "}, 'test_measures': {'balanced_accuracy': 0.7}");
        }

        assertThat(compare().verdict().sentences())
                .containsExactly(
                        "weighted is best: validation balanced accuracy 0.740, the mean of 3 seeds.",
                        "weighted has a test balanced accuracy of 0.700 and a test error of 0.300.",
                        "Seed by seed, its validation balanced accuracy is 0.22 above that of plain (0.20 to 0.24), a significant difference.",
                        "All other configurations have a significantly worse validation balanced accuracy (false alarm rate 1 in 20).");
        assertThat(compare().verdict().next().command()).contains("weighted-3-");
    }

    @Test
    void aModelsOwnMetricIsTakenFromTheRoundThatWasDelivered() throws IOException {
        for (String key : List.of("maximize", "minimize")) {
            batch = batch.resolve(key);
            for (String name : List.of("early", "late")) {
                Path run = run(name, 1, 0.1, "'python': {'" + key + "': 'f1/macro'}");
                Files.writeString(
                        run.resolve("metrics.csv"),
                        "round,name,value\n10,validation_f1/macro,0.9\n40,validation_f1/macro,0.2\n");
                summarize(
                        run,
                        "'delivered': {'round': " + (name.equals("early") ? 10 : 40)
                                + ", 'epoch': 1, 'best': true, 'members': 1, 'stopped_early': false}");
            }

            assertThat(compare().verdict().sentences().get(0))
                    .isEqualTo((key.equals("maximize")
                                    ? "early is best: validation f1/macro 0.900"
                                    : "late is best: validation f1/macro 0.200")
                            + ", one seed.");
        }
    }

    @Test
    void aStatedMetricThatCannotRankIsSaidNotTo() throws IOException {
        run("a", 1, 0.1, "'selection': {'metric': 'roc-auc'}");
        assertThat(compare().verdict().sentences())
                .contains(
                        "The validation loss ranks these runs, and not the stated metric, because not all of them have recorded the validation ROC AUC.");

        run("b", 1, 0.2, "'selection': {'metric': 'accuracy'}");
        assertThat(compare().verdict().sentences())
                .contains(
                        "The validation loss ranks these runs, and not the stated metric, because they state different ones.");
    }

    @Test
    void onlyDeliveredModelsAreRanked() throws IOException {
        run("done", 1, 0.5, "");
        edit(run("running", 1, 0.1, ""), "'status': 'running'");
        Files.writeString(run("withdrawn", 1, 0.1, "").resolve("refused.txt"), "Withdrawn after its delivery.");
        summarize(run("overfitted", 1, 0.9, ""), "'validation_loss': 0.2");

        Ranking ranking = compare().rankings().get(0);

        assertThat(ranking.ranked()).extracting(SeedGroup::name).containsExactly("overfitted", "done");
        assertThat(compare().verdict().sentences().get(0))
                .isEqualTo("Withdrawn after delivery, and not ranked: withdrawn-1-2.");
    }

    @Test
    void seedsOfOneConfigurationOnAChangedTableAreNeitherAveragedNorRankedTogether() throws IOException {
        edit(run("a", 1, 0.8, TABLE), checksums("old", "old"));
        edit(run("a", 2, 0.1, TABLE), checksums("old", "new"));
        edit(run("b", 2, 0.2, TABLE), checksums("old", "new"));
        Files.writeString(batch.resolve("batch.json"), "{\"resume\": \"bin/quorum batch a.conf --run-id x --resume\"}");

        Comparison comparison = compare();

        assertThat(names(comparison)).containsExactly(List.of("a (data set 1)", "b"), List.of("a (data set 2)"));
        assertThat(comparison.rankings())
                .extracting(Ranking::data)
                .containsExactly(
                        "data set 1: rows.csv as of 2026-02-03 04:05:01 UTC",
                        "data set 2: rows.csv as of 2026-02-03 04:05:00 UTC");
        assertThat(comparison.verdict().sentences().get(0)).startsWith("The data of these runs differ");
        assertThat(comparison.verdict().next().command()).isEqualTo("bin/quorum batch a.conf");
    }

    @Test
    void otherAgentsFeaturesAndCopiesOfATableAreTheSameDataUnlessItsLabelsDiffer() throws IOException {
        edit(run("a", 1, 0.1, TABLE), checksums("y", "all"));
        edit(
                run("b", 1, 0.2, TABLE),
                "'agents': 4, 'data_sha256': {'rows.csv': 'of four'}, 'data_checksums': {'labels': 'y', 'rows': 'all'}");
        edit(run("c", 1, 0.3, TABLE.replace("}", ", 'features': ['x']}")), checksums("y", "x"));
        edit(run("d", 1, 0.4, TABLE.replace("rows", "copy")), checksums("y", "all"));
        assertThat(compare().rankings()).hasSize(1);

        edit(run("e", 1, 0.5, TABLE.replace("}", ", 'features': ['z']}")), checksums("other", "z"));
        assertThat(compare().rankings())
                .extracting(ranking -> ranking.groups().size())
                .containsExactly(1, 4);
    }

    @Test
    void anotherLabelOrSplitIsOtherData() throws IOException {
        run("a", 1, 0.1, TABLE);
        run("b", 1, 0.2, TABLE.replace("}", ", 'time-column': 'day'}"));
        run("c", 1, 0.3, TABLE.replace("}", ", 'label-column': 'sold'}"));

        assertThat(compare().rankings())
                .extracting(Ranking::data)
                .containsExactly(
                        "data set 1: rows.csv",
                        "data set 2: rows.csv, data.time-column=day",
                        "data set 3: rows.csv, data.label-column=sold");
    }

    @Test
    void runsWithoutChecksumsAreToldApartByTheirFilesButNotByTheirModel() throws IOException {
        for (String kind : List.of("", TABLE + ",")) {
            batch = batch.resolve("inner");
            edit(run("a", 1, 0.1, kind + "'model': {'file': 'a.pt'}"), "'data_sha256': {'rows.csv': '1', 'a.pt': 'a'}");
            edit(run("b", 1, 0.2, kind + "'model': {'file': 'b.pt'}"), "'data_sha256': {'rows.csv': '1', 'b.pt': 'b'}");
            assertThat(compare().rankings()).hasSize(1);

            edit(run("c", 1, 0.3, kind + "'model': {'file': 'a.pt'}"), "'data_sha256': {'rows.csv': '2', 'a.pt': 'a'}");
            assertThat(compare().rankings()).hasSize(2);
        }
    }

    @Test
    void seedsWithRoundsOfDifferentLengthsAreAlignedByEpoch() throws IOException {
        Files.writeString(
                run("a", 1, 0.1, "").resolve("rounds.csv"),
                "round,epoch,wall_seconds,train_loss\n1,1,1,8\n2,2,2,4\n3,3,3,2\n4,4,4,1\n");
        Files.writeString(
                run("a", 2, 0.1, "").resolve("rounds.csv"), "round,epoch,wall_seconds,train_loss\n1,1,3,10\n2,3,9,4\n");

        GroupCurves curves =
                GroupCurves.read(compare().rankings().get(0).groups().get(0), RunCurves.COMPARED);

        assertThat(Objects.requireNonNull(curves.curves().get(RoundsTable.TRAIN_LOSS))
                        .values())
                .extracting(Sample::values)
                .containsExactly(List.of(8.0, 10.0), List.of(4.0, 7.0), List.of(2.0, 4.0), List.of(1.0));
        assertThat(Objects.requireNonNull(curves.axes().get(RoundsTable.WALL_SECONDS))
                        .clockAt(2))
                .isCloseTo(4, within(1e-9));
    }

    @Test
    void aPageWithALimitListsNoMoreOfAnything() throws IOException {
        for (int at = 0; at < 40; at++) {
            run("a" + at, 1, 0.9 - at / 100.0, "");
            edit(run("a" + at, 2, 0.1, ""), "'status': 'failed'");
        }

        JsonNode page = MAPPER.readTree(new ComparisonPage(20, run -> null).text("many", compare(), null));

        assertThat(page.at("/rankings/0/count").asInt()).isEqualTo(40);
        assertThat(page.at("/rankings/0/groups"))
                .as("the best, and the baseline")
                .hasSize(21);
        assertThat(page.at("/rankings/0/groups/20/name").asText()).isEqualTo("a0");
        assertThat(page.at("/rankings/0/baseline").asInt()).isEqualTo(20);
        assertThat(page.findValues("curves")).hasSize(16);
        assertThat(page.at("/early/0/runs")).hasSize(20);
        assertThat(page.at("/early/0/count").asInt()).isEqualTo(40);
    }

    private Comparison compare() throws IOException {
        return ComparisonReport.read(List.of(new LocalDirectory(batch))).comparison();
    }

    private static List<List<String>> names(Comparison comparison) {
        return comparison.rankings().stream()
                .map(ranking -> ranking.groups().stream().map(SeedGroup::name).toList())
                .toList();
    }

    private static String checksums(String labels, String rows) {
        return "'data_checksums': {'labels': '" + labels + "', 'rows': '" + rows + "'}";
    }

    /** Writes a run that begins a second after the one before it. */
    private Path run(String algorithm, int seed, double testError, String settings) throws IOException {
        Path run = MadeUpRun.of(algorithm, seed, testError).write(batch.resolve(algorithm + "-" + seed + "-" + runs));
        edit(run, "'start': '" + Instant.parse("2026-02-03T04:05:00Z").plusSeconds(runs++) + "'");
        edit(
                run,
                "'configuration': {'algorithm': '" + algorithm + "'" + (settings.isEmpty() ? "" : ", " + settings)
                        + "}");
        return run;
    }

    private static void edit(Path run, String properties) throws IOException {
        replace(run.resolve("manifest.json"), properties);
    }

    private static void summarize(Path run, String properties) throws IOException {
        Files.writeString(run.resolve("summary.json"), "{}");
        replace(
                run.resolve("summary.json"),
                "'status': 'done', 'algorithm': 'a', 'agents': 2, 'rounds': 40, 'steps': 40, 'seconds': 1, "
                        + properties);
    }

    private static void replace(Path file, String properties) throws IOException {
        ObjectNode json = (ObjectNode) MAPPER.readTree(file.toFile());
        json.setAll((ObjectNode) MAPPER.readTree("{" + properties.replace('\'', '"') + "}"));
        MAPPER.writeValue(file.toFile(), json);
    }
}
