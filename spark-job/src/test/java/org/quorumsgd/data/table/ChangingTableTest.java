package org.quorumsgd.data.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.data.table.partition.DealtTable;
import org.quorumsgd.data.table.partition.TablePartitioner;
import org.quorumsgd.model.features.FeatureSources;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.learning.Examples;
import org.quorumsgd.platform.io.HadoopFiles;

/** What is learnt from ids and days must last, and a warm start must follow the table. */
@Tag("slow")
final class ChangingTableTest {
    /** Monthly rows of subscribers, who leave at random and then have no further row. */
    private static final String CHURN = """
        SELECT concat('s', who) subscriber, x, left y FROM (
          SELECT *, sum(left) OVER (PARTITION BY who ORDER BY id) - left gone FROM (
            SELECT id, id % 900 who, sin(id) x, int(pmod(hash(id), 10) = 0) left FROM range(10800)))
        WHERE gone = 0""";

    private static final String NIGHT = """
        SELECT %s FROM (
          SELECT sin(id) a, cos(3 * id) b, if(id %% 20 = 0, pmod(hash(id), 99), 0) rare, concat('c', id %% 7) city, id,
            date_add('2025-01-01', int(id / 10)) day, sin(id) + id %% 7 y FROM range(%d, %d))""";

    private static SparkSession session;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        session = LocalSession.open();
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static TableData scan(String query, String... keys) {
        session.sql(query).createOrReplaceTempView("rows");
        return TableData.open(
                session,
                ConfigurationLoader.fromText(
                        "agents = 1, model { preset = table, loss = squared }, data { format = table, table = rows, label-column = y }",
                        "test",
                        List.of(keys)));
    }

    private TablePartitioner.Dealt deal(TableData table) {
        return table.deal(session, HadoopFiles.ofClassPath(), directory.toString());
    }

    private static LabelStatistics statistics(TablePartitioner.Dealt dealt) {
        return dealt.table().preprocessing().derived().stream()
                .filter(LabelStatistics.class::isInstance)
                .map(LabelStatistics.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /** Each user has one row a day, so a row of day d has at most d earlier ones, of which it needs five. The label is the day. */
    @ParameterizedTest
    @ValueSource(strings = {"time", "random", "none"})
    void withATimeColumnOnlyEarlierRowsCount(String split) {
        DealtTable table = deal(scan(
                        "SELECT concat('u', id % 100) user, id div 100 t, id div 100 y FROM range(2000)",
                        "data.time-column=t",
                        "data.features=[user]",
                        "data.column-kinds=[\"user=id\"]",
                        "data.split-by=" + split))
                .table();
        Examples rows = split.equals("random")
                ? table.read(0, 1).validation()
                : table.read(0, 1).training();
        InputBatch batch = InputBatch.empty(table.inputs(), rows.size());
        float[] labels = new float[rows.size()];
        rows.write(IntStream.range(0, rows.size()).toArray(), batch, labels);

        assertThat(labels).hasSizeGreaterThan(100);
        for (int row = 0; row < labels.length; row++) {
            double day = Math.rint(table.preprocessing().task().labels().get(0).unscaled(labels[row]));
            float ofAllEarlier = Transform.softClip((day < 5 ? 0 : Math.log1p(day)) - 2, 2);
            assertThat(batch.dense()[2 * row])
                    .isBetween(split.equals("random") ? -1 : ofAllEarlier - 1e-3f, ofAllEarlier + 1e-3f);
            if (!split.equals("random")) {
                assertThat(batch.dense()[2 * row + 1])
                        .as("earlier labels are below the mean")
                        .isNotPositive();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"y, cross-entropy", "1 - y, cross-entropy", "y, squared"})
    void anIdWhoseRowsEndWithTheEventHasNoStatistics(String label, String loss) {
        TablePartitioner.Dealt dealt =
                deal(scan("SELECT subscriber, x, " + label + " y FROM (" + CHURN + ")", "model.loss=" + loss));

        assertThat(statistics(dealt).keys()).isEmpty();
        assertThat(dealt.warnings()).singleElement().asString().contains("subscriber are not used", "data.time-column");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "id % 600 | pmod(hash(n), 5) + pmod(hash(id, 1), 5) |",
                "id % 600 | pmod(hash(id, 1), 2) |",
                "id % 600 | pmod(hash(n), 2) | data.entity-column = user",
                "id div 10 | pmod(hash(n), 5) + pmod(hash(id, 1), 5) | user says about the label does not carry over to a later day",
                "int(pow(pmod(hash(id), 6000), 0.7)) | log(1 + n) + pmod(hash(id, 1), 3) | number of rows with the same user",
                "id % 600 | pmod(hash(id div 100), 5) + pmod(hash(id, 1), 5) | data.time-column = day"
            })
    void otherIdsKeepTheirStatisticsAndAGainThatMayNotLastIsNamed(String user, String label, @Nullable String warning) {
        TablePartitioner.Dealt dealt = deal(scan(
                "SELECT concat('u', n) user, sin(id) x, date_add('2025-01-01', int(id / 100)) day, %s y FROM (SELECT id, %s n FROM range(6000))"
                        .formatted(label, user),
                "data.split-by=random"));

        assertThat(statistics(dealt).keys()).hasSizeGreaterThan(350);
        if (warning == null) {
            assertThat(dealt.warnings()).isEmpty();
        } else {
            assertThat(dealt.warnings()).anyMatch(line -> line.contains(warning));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a, rare, city |",
                "if(id = 502, null, a) a, rare, city |",
                "if(id % 9 = 0, null, a) a, rare, city | a (new missing values)",
                "100 * a a, rare, city | a (another range)",
                "a / 100 a, rare, city | a (another range)",
                "a + 1e9 a, rare, city | a (another range)",
                "a, 100 * rare rare, city | rare (another range)",
                "a, rare, upper(city) city | city (new categories)"
            })
    void aWarmStartLearnsOnlyAChangedColumnAnew(String columns, @Nullable String change) {
        Preprocessing before =
                scan(NIGHT.formatted("a, rare, city, b, day, y", 0, 2000)).preprocessing();
        TableData tonight =
                scan(NIGHT.formatted(columns + ", b, day, y", 100, 2100)).continuing(before);
        int[] sources = FeatureSources.of(
                tonight.preprocessing(),
                Preprocessing.LOOKUPS,
                tonight.changes().remembered(before));
        long learntAnew = IntStream.of(sources)
                .filter(source -> source == FeatureSources.NONE)
                .count();

        assertThat(tonight.changes().needFullTraining()).isEqualTo(change != null);
        if (change == null) {
            assertThat(tonight.warnings()).isEmpty();
            assertThat(learntAnew).isLessThan(4);
        } else {
            assertThat(tonight.warnings()).singleElement().asString().endsWith("learnt anew: " + change);
            assertThat(learntAnew).isBetween(9L, 25L);
        }
    }

    @Test
    void oneElementOfAnArrayIsLearntAnewAndMostOfThemMeanAColdStart() {
        Preprocessing before =
                scan(NIGHT.formatted("array(a, b, a * b) v, y", 0, 500)).preprocessing();
        TableData one =
                scan(NIGHT.formatted("array(a, 50 * b, a * b) v, y", 0, 500)).continuing(before);

        assertThat(FeatureSources.of(
                        one.preprocessing(), Input.DENSE, one.changes().remembered(before)))
                .containsExactly(0, 2, FeatureSources.NONE);
        assertThat(one.changes().areMost()).isFalse();
        assertThat(scan(NIGHT.formatted("array(50 * a, 50 * b, a * b) v, y", 0, 500))
                        .changesSince(before)
                        .areMost())
                .isTrue();
    }

    @Test
    void aLabelInAnotherUnitAndADroppedConstraintAreWarnedOf() {
        Preprocessing before = deal(scan(NIGHT.formatted("a, b, y", 0, 500), "data.monotone-constraints=[\"a=1\"]"))
                .table()
                .preprocessing();
        TableData tonight = scan(NIGHT.formatted("a, b, 100 * y y", 0, 500)).continuing(before);
        TablePartitioner.Dealt dealt = deal(tonight);

        assertThat(tonight.warnings()).singleElement().asString().contains("monotone constraint on a");
        assertThat(dealt.warnings()).singleElement().asString().contains("label y", "scaled anew");
        assertThat(dealt.table().preprocessing().task().labels().get(0).scale()).isBetween(190.0, 230.0);
    }

    @ParameterizedTest
    @CsvSource({"table, 20", "table, 200", "mlp, 20"})
    void aValueThatHasLeftTheTableLeavesTheModel(String preset, int people) {
        String query = "SELECT concat('person', id % " + people + ", '@') email, sin(id) y FROM range(4000)";
        Preprocessing before =
                deal(scan(query, "model.preset=" + preset)).table().preprocessing();
        TableData tonight = scan(query + " WHERE id % " + people + " != 7", "model.preset=" + preset)
                .continuing(before);

        assertThat(before.toJson()).contains("person7@");
        assertThat(deal(tonight).table().preprocessing().toJson())
                .contains("person8@")
                .doesNotContain("person7@");
    }
}
