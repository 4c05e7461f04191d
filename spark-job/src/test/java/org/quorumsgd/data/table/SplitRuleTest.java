package org.quorumsgd.data.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.data.arrow.ArrowTable;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.table.partition.TablePartitioner;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.run.SplitRule;

/** The label y numbers the rows, so the labels of the test rows say which rows those are. Each day has 10 rows and each customer 20. */
final class SplitRuleTest {
    private static SparkSession session;

    @BeforeAll
    static void open() {
        session = LocalSession.open();
        session.conf().set("spark.sql.shuffle.partitions", 2);
        session.sql("""
                SELECT id y, sin(id) a, cos(id) b, 1 + id % 3 w, concat('c', id % 60) customer, concat('r', id) name,
                    date_add(date '2024-01-01', int(id / 10)) day FROM range(1200)""").createOrReplaceTempView("later");
        session.sql("SELECT * FROM later WHERE y < 1000").createOrReplaceTempView("visits");
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static Configuration configuration(String text) {
        return ConfigurationLoader.fromText(
                "agents = 1, model.loss = squared, data { format = table, table = visits, label-column = y, features = [a] }\n"
                        + text,
                "test",
                List.of());
    }

    private static TableData table(String text) {
        return TableData.open(session, configuration(text));
    }

    private static TableData continued(TableData earlier, String text) {
        SplitRule saved = SplitRule.fromJson(SplitRule.FILE, earlier.split().toJson());
        return TableData.open(
                session,
                configuration(text),
                Precedent.inherited(Optional.empty(), Optional.of(saved)),
                Optional.empty());
    }

    private static Set<Integer> testRows(TableData data) {
        return labels(data.test(session).select(TablePartitioner.LABEL));
    }

    private static Set<Integer> labels(Dataset<Row> labels) {
        return labels.collectAsList().stream()
                .map(row -> ((Number) row.get(0)).intValue())
                .collect(Collectors.toSet());
    }

    @Test
    void theTestRowsDependOnNeitherFeaturesNorWeightsNorLossNorFormatNorKindOfModel(@TempDir Path directory) {
        Set<Integer> rows = testRows(table(""));
        String csv = directory.resolve("rows.csv").toString();
        session.table("visits")
                .select("day", "name", "customer", "w", "b", "a", "y")
                .repartition(3)
                .write()
                .option("header", true)
                .csv(csv);

        assertThat(rows).hasSizeBetween(140, 260);
        assertThat(
                        testRows(
                                table(
                                        "model.loss = absolute, data { features = [b, day], weight-column = w, validation-fraction = 0.5 }")))
                .isEqualTo(rows);
        assertThat(testRows(table("data { table = null, path = \"" + csv + "\" }")))
                .isEqualTo(rows);
        ArrowTable python = new ArrowTable(session, configuration("data.features = [b]"), Precedent.NONE);
        assertThat(labels(python.test().select("y"))).isEqualTo(rows);
    }

    @Test
    void anOffsetChangesNoTestRowAndSeveralLabelsMustAllBeThere() {
        assertThat(testRows(table("data.offset-column = b"))).isEqualTo(testRows(table("")));
        TableData several = table("""
                data { label-columns = [y, z], time-column = day }
                data.table = "SELECT *, if(y < 1000, b, null) z FROM later\"""");

        assertThat(several.testRows()).isEqualTo(200);
    }

    @Test
    void anIdentifierAloneDecidesAndIsNoFeature() {
        TableData data = table("data { id-column = name, features = [\"*\"] }");

        assertThat(data.preprocessing().columns()).extracting(Column::name).doesNotContain("name");
        assertThat(testRows(table("data { id-column = name, table = \"SELECT y, name, 2 * a a FROM visits\" }")))
                .isEqualTo(testRows(data));
    }

    @Test
    void theNewestRowsWithALabelAreForTestAndAWarmStartMovesOn() {
        TableData data =
                table("data { time-column = day, table = \"SELECT if(y < 1000, y, null) y, a, day FROM later\" }");

        assertThat(data.split().description())
                .isEqualTo("by time (day), validation from 2024-03-05, test from 2024-03-21");
        assertThat(testRows(data)).hasSize(200).allMatch(y -> y >= 800);
        assertThat(data.validationRows()).isEqualTo(160);
        assertThat(testRows(continued(data, "data.table = later"))).hasSize(240).allMatch(y -> y >= 960);
        assertThat(testRows(continued(data, "data.test-fraction = 0.5"))).isEqualTo(testRows(data));
    }

    @Test
    void allRowsOfAnEntityAreOnOneSide() {
        TableData data = table("data { entity-column = customer, table = later, features = [\"*\", \"!name\"] }");
        Set<Integer> rows = testRows(data);

        assertThat(rows).hasSize(240).allMatch(y -> rows.contains((y + 60) % 1200));
        assertThat(continued(data, "data { table = later, features = [\"*\", \"!name\"] }")
                        .preprocessing()
                        .columns())
                .extracting(Column::name)
                .containsExactly("a", "b", "day", "w");
    }

    @ParameterizedTest
    @CsvSource({"features", "random"})
    void aWarmStartOnMoreRowsAndColumnsHoldsOutWhatTheEarlierRunDid(String by) {
        TableData earlier = table("data.split-by = " + by);
        TableData warm = continued(earlier, "data { features = [a, c], table = \"SELECT *, a * b c FROM later\" }");

        assertThat(warm.warnings()).isEmpty();
        assertThat(testRows(warm).stream().filter(y -> y < 1000))
                .containsExactlyInAnyOrderElementsOf(testRows(earlier));
    }

    @Test
    void aSplitThatCannotBeInheritedIsWarnedOf() {
        assertThat(continued(table(""), "data.table = \"SELECT y, a FROM visits\"")
                        .warnings())
                .singleElement()
                .asString()
                .contains("is not inherited, because its split needs the column b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data.test-fraction = 0 | it held out fewer rows
            data.split-by = features, data.test-fraction = 0 | it held out fewer rows
            data { test-fraction = 0, validation-fraction = 0 } | it held out no rows
            """)
    void aWarmStartThatWouldBeTestedOnTrainedRowsIsWarnedOf(String keys, String why) {
        assertThat(continued(table(keys), "").warnings())
                .singleElement()
                .asString()
                .contains(why);
    }

    @Test
    void aFinalTrainingThatWouldLoseItsThresholdIsRejectedBeforeTheFirst() {
        assertThatThrownBy(() -> table("""
                model.loss = cross-entropy, selection { refit = true, threshold = 0.3 }, data { label-column = k, time-column = day }
                data.table = "SELECT *, if(y < 990, y % 2, 7) k FROM visits\""""))
                .hasMessageStartingWith("Invalid label k of the test rows: 7 (expected a class of the training rows");
    }

    @Test
    void aLabelOfTestRowsAloneIsNoClass() {
        TableData data = table("""
                model.loss = cross-entropy, data { label-column = k, time-column = day }
                data.table = "SELECT *, if(y < 990, y % 2, 7) k FROM visits\"""");

        assertThat(data.classes()).containsExactly("0", "1");
        assertThat(data.testRows()).isEqualTo(190);
        assertThat(data.warnings())
                .singleElement()
                .asString()
                .startsWith("10 test rows are left out")
                .endsWith(": 7");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            time-column = dya | Invalid data.time-column: dya (expected a column of the table
            time-column = name | Invalid data.time-column: name of the type string (expected dates
            time-column = t, table = "SELECT *, nullif(w, 1) t FROM visits" | Invalid data.time-column: t, which is missing in 334 rows
            entity-column = e, table = "SELECT *, y % 2 e FROM visits" | Invalid data.entity-column: e with 2 different values (expected at least 3
            id-column = customer | Invalid data.id-column: customer, whose values repeat
            time-column = day, entity-column = customer | Invalid data.split-by: null (expected time or entity
            """)
    void aSplitThatCannotBeMadeGetsOneLine(String keys, String line) {
        assertThatThrownBy(() -> table("data { " + keys + " }"))
                .hasMessageStartingWith(line)
                .hasMessageNotContaining("\n");
    }
}
