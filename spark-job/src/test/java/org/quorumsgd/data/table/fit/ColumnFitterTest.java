package org.quorumsgd.data.table.fit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.table.LocalSession;
import org.quorumsgd.data.table.TableData;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;

/** What the table preset makes of each kind of column. */
@Tag("slow")
final class ColumnFitterTest {
    private static final String EVERY_KIND = """
            SELECT id % 2 y, sin(id) x, 7 constant, timestamp_seconds(1700000000 + 9001 * id) moment,
              if(id % 10 = 0, concat('only', id), concat('c', id % 3)) near_id, concat('zip', id % 1200) zip,
              concat('a review of item ', id, ' by user ', id % 7) review, hashed(id) hashed
            FROM range(6000)""";

    private static SparkSession session;

    @BeforeAll
    static void open() {
        session = LocalSession.open();
        session.udf()
                .register(
                        "hashed",
                        (Long id) -> Vectors.sparse(
                                1 << 18, new int[] {(int) (id % 50), 1000 + id.intValue()}, new double[] {2, -6}),
                        SQLDataTypes.VectorType());
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static Preprocessing fit(Dataset<Row> rows, String... keys) {
        rows.createOrReplaceTempView("rows");
        return TableData.open(
                        session,
                        ConfigurationLoader.fromText(
                                "model.preset = table, data { table = rows, label-column = y, test-fraction = 0, validation-fraction = 0 }",
                                "test",
                                List.of(keys)))
                .preprocessing();
    }

    private static Column named(List<Column> columns, String name) {
        return columns.stream()
                .filter(column -> column.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void eachKindOfColumnGetsItsTransform() {
        List<Column> columns = fit(session.sql(EVERY_KIND)).columns();
        assertThat(named(columns, "constant").transform()).isEqualTo(new Transform.Bins(List.of()));
        assertThat(((Transform.Bins) named(columns, "moment").transform()).binned())
                .extracting(BinnedNumber::part)
                .containsExactly(CalendarPart.values());
        assertThat(named(columns, "near_id").categories()).containsExactly("c0", "c1", "c2");
        assertThat(named(columns, "near_id").pooledShare()).isEqualTo(0.1);
        assertThat(named(columns, "zip").transform()).isEqualTo(new Transform.Lookup(0, true, false, false));
        assertThat(named(columns, "zip").categories()).hasSize(1200);

        assertThat(named(columns, "review").kind()).isEqualTo(Column.Kind.TEXT);
        assertThat(named(columns, "hashed").transform()).isEqualTo(new Transform.Entries(1 << 18, 4));
    }

    /** Each day has a level of its own, beside a wave of 60 days or a steady growth. */
    @ParameterizedTest
    @CsvSource({"sin(id / 4000 * 6.28), false", "id / 4000, true"})
    void aDateKeepsItsTrendOnlyIfTheNewestLevelLasts(String level, boolean keeps) {
        Dataset<Row> rows = session.sql("SELECT date_add('2024-01-01', int(id div 66)) day, " + level
                + " + hash(id div 66) / 2e9 + hash(id, 1) / 2e9 y FROM range(20000)");

        Column day = named(fit(rows, "model.loss=squared").columns(), "day");

        assertThat(((Transform.Bins) day.transform())
                        .binned().stream().anyMatch(number -> number.part() == CalendarPart.NONE))
                .isEqualTo(keeps);
    }

    @ParameterizedTest
    @CsvSource({"id >= 1600, true", "id % 5 = 0, false"})
    void aTableWhoseTestRowsAreAllLaterIsOrderedInTime(String isTest, boolean isOrdered) {
        session.sql("SELECT date_add('2024-01-01', int(id div 20)) day, id % 2 y, if(" + isTest
                        + ", 'test', 'train') part FROM range(2000)")
                .createOrReplaceTempView("parts");

        TableData data = TableData.open(
                session,
                ConfigurationLoader.fromText(
                        "model.preset = table, data { table = parts, label-column = y, split-column = part }",
                        "test",
                        List.of()));

        assertThat(data.time().isPresent()).isEqualTo(isOrdered);
        assertThat(data.split().by()).isEqualTo(SplitBy.RANDOM);
        assertThat(data.testRows()).isEqualTo(400);
        assertThat(data.warnings().toString().contains("All test rows are later in day"))
                .isEqualTo(isOrdered);
    }

    @Test
    void aFlagThatTheSampleMissesIsKept() {
        Preprocessing fitted = fit(
                session.sql(
                        "SELECT id % 2 y, transform(sequence(0, 999), j -> float(if(j = 0, id, int(id = j)))) v FROM range(6000)"));
        assertThat(Input.dense(fitted.inputs()).size()).isEqualTo(1000);
    }

    @Test
    void copiesOfFewDifferentRowsAreSpreadOverAllSplits() {
        session.sql("SELECT id % 2 a, id % 4 > 1 b, id % 8 > 3 y FROM range(4000)")
                .createOrReplaceTempView("cells");
        TableData data = TableData.open(
                session,
                ConfigurationLoader.fromText(
                        "model.preset = table, data { table = cells, label-column = y }", "test", List.of()));
        // Whole cells would give a multiple of 500. The counts' standard deviations are 25 and 23.
        assertThat(data.testRows()).isBetween(675L, 925L);
        assertThat(data.validationRows()).isBetween(525L, 755L);
        assertThat(data.test(session).distinct().count()).isEqualTo(8);
    }

    /** There are more rows than the sample holds, and more texts than the first pass counts. */
    @Test
    void quantilesAndVocabulariesDependOnNeitherOrderNorPartitions() {
        Dataset<Row> rows =
                session.sql("SELECT id % 2 y, exp(sin(id)) x, concat('u', id % 55000) user FROM range(70000)");
        Preprocessing inOrder = fit(rows.coalesce(1));
        assertThat(inOrder.columns().get(0).categories()).hasSize(15_000);
        assertThat(fit(rows.orderBy("x").repartition(5)).toJson()).isEqualTo(inOrder.toJson());
    }

    @Test
    void aStructStandsForItsFieldsButNotForColumnsOfSimilarNames() {
        Dataset<Row> rows = session.sql(
                "SELECT id % 2 y, id `s.a`, named_struct('a', 1, 'day', '2020-01-01') s, named_struct('k', id) key FROM range(50)");
        assertThat(fit(rows).columns()).extracting(Column::name).containsExactly("key.k", "s.a", "s.day");
        assertThat(fit(rows, "data.features=[\"*\", \"!s\"]", "data.id-column=key")
                        .columns())
                .extracting(Column::name)
                .containsExactly("s.a");
    }
}
