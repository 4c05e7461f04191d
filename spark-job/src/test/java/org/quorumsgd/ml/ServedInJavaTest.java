package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.table.LocalSession;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.predict.Background;
import org.quorumsgd.predict.Contributions;
import org.quorumsgd.predict.Prediction;
import org.quorumsgd.predict.TableModel;

/** A fitted model without Spark, and its contributions. */
final class ServedInJavaTest {
    private static final String ROWS = """
            SELECT *, if(nvl(amount, 0) * sizes[0] + pmod(hash(shop, item), 3) - 1 + id % 2 > 0.5, 'yes', 'no') churn FROM (
              SELECT id, if(id % 9 = 0, null, sin(id)) amount, 4611686018427387904 + pmod(hash(id, 1), 20) shop, concat('i', pmod(hash(id, 2), 20)) item,
                timestamp_seconds(1700000000 + 7001 * id) moment, array(cos(3 * id), id % 3) sizes, sequence(id % 7, 4) basket, map(id % 5, cos(id)) counts,
                concat(if(id % 2 = 0, 'good ', 'bad '), id, repeat(' and so on', 9)) note, named_struct('age', id % 11, 'id', id) user
              FROM range(2000))""";

    @TempDir
    private static Path directory;

    private static SparkSession session;
    private static Dataset<Row> rows;
    private static QuorumClassificationModel fitted;
    private static TableModel model;

    @BeforeAll
    static void fit() throws IOException {
        session = LocalSession.open();
        fitted = new QuorumClassifier()
                .setLabelCol("churn")
                .option("featuresCols", List.of("*", "!id", "!user.id"))
                .option("data.column-kinds", List.of("shop=id"))
                .option("model.preset", "table")
                .option("model.hidden", List.of(16, 16))
                .option("agents", 2)
                .option("epochs", 20)
                .option("predContribCol", "why")
                .fit(session.sql(ROWS));
        fitted.save(directory.resolve("model").toString());
        model = TableModel.load(directory.resolve("model"));
        rows = session.sql(ROWS).filter("id < 30");
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static Map<String, Object> values(Row row) {
        Map<String, Object> values = new HashMap<>();
        model.columns()
                .forEach(name -> values.put(
                        name,
                        switch (name) {
                            case "sizes", "basket" -> row.getList(row.fieldIndex(name));
                            case "counts" -> row.getJavaMap(row.fieldIndex(name));
                            case "user.age" -> row.<Row>getAs("user").get(0);
                            default -> row.getAs(name);
                        }));
        return values;
    }

    @Test
    void manyThreadsGetTheBitsOfTransform() {
        List<Row> scored = QuorumClassificationModel.load(
                        directory.resolve("model").toString())
                .transform(rows)
                .collectAsList();

        assertThat(scored).hasSize(30);
        scored.parallelStream().forEach(row -> {
            Prediction prediction = model.predict(values(row));
            Contributions why = model.explain(values(row)).get(0);
            Vector raw = row.getAs("rawPrediction");
            assertThat(prediction.label()).isEqualTo(row.<String>getAs("prediction"));
            assertThat(prediction.value("yes"))
                    .isEqualTo(row.<Vector>getAs("probability").apply(1));
            assertThat(row.<Vector>getAs("why").toArray())
                    .startsWith(why.byColumn().values().toArray(Double[]::new))
                    .endsWith(why.baseValue());
            assertThat(why.total()).isCloseTo(raw.apply(1) - raw.apply(0), within(1e-9));
        });
    }

    @Test
    void aStructWithOnlyUnknownFieldsIsRejectedUnlessTheRowHasItsFieldsAsColumns() {
        Map<String, Object> row = values(rows.first());
        double expected = model.predict(row).value("yes");
        row.put("user", Map.of("data", Map.of("age", 0)));
        assertThat(model.predict(row).value("yes")).isEqualTo(expected);

        row.remove("user.age");
        for (Runnable call : List.<Runnable>of(
                () -> model.predict(row), () -> model.explain(row), () -> model.withBackground(List.of(row)))) {
            assertThatThrownBy(call::run)
                    .hasMessageStartingWith("Invalid value of column user: a struct with only unknown fields");
        }
    }

    @Test
    void aStructWithOnlyUnusedFieldsHasMissingValues() {
        Map<String, Object> row = values(rows.first());
        row.put("user.age", null);
        double expected = model.predict(row).value("yes");

        row.remove("user.age");
        row.put("user", Map.of("id", 7));
        assertThat(model.predict(row).value("yes")).isEqualTo(expected);
    }

    @Test
    void scoringGivesTheBitsOfTraining() {
        TrainedModel trained = fitted.run().model();
        List<float[]> records = Background.fromJson(
                        "",
                        Objects.requireNonNull(fitted.run().files().get(Background.FILE)),
                        trained.explainable().preprocessing())
                .records();

        assertThat(trained.explainable().preprocessing().derived())
                .anyMatch(column -> column.sources().size() == 2);
        assertThat(trained.network().blocks()).anyMatch(block -> block.name().endsWith("_fc.weight"));
        try (NetworkComputation training = trained.open()) {
            assertThat(trained.explainable().outputs(records))
                    .hasSize(2 * 24)
                    .isEqualTo(training.outputs(trained.input().batch(records), 0));
        }
    }

    /** With two differing columns, a walk is exact. */
    @ParameterizedTest
    @CsvSource({"shop, item", "note, amount", "moment, shop", "basket, counts"})
    void contributionsAreShapleyValues(String first, String second) {
        List<Map<String, Object>> some = rows.filter("id in (0, 3)").collectAsList().stream()
                .map(ServedInJavaTest::values)
                .toList();
        Map<String, Object> start = some.get(0);
        Map<String, Object> withFirst = with(start, first, some.get(1).get(first));
        Map<String, Object> withSecond = with(start, second, some.get(1).get(second));
        Map<String, Object> both = with(withFirst, second, some.get(1).get(second));

        Contributions why = model.withBackground(List.of(start)).explain(both).get(0);

        assertThat(why.byColumn().get(first))
                .isNotZero()
                .isCloseTo(
                        (logOdds(withFirst) - logOdds(start) + logOdds(both) - logOdds(withSecond)) / 2, within(1e-5));
        assertThat(why.strongest(2)).containsOnlyKeys(first, second);
        assertThat(why.byColumn()).containsEntry("sizes[0]", 0.0);
    }

    private static Map<String, Object> with(Map<String, Object> row, String column, @Nullable Object value) {
        Map<String, Object> changed = new HashMap<>(row);
        changed.put(column, value);
        return changed;
    }

    private static double logOdds(Map<String, Object> row) {
        return Math.log(model.predict(row).value("yes") / model.predict(row).value("no"));
    }

    @Test
    void theStrongestContributionsHaveNames() {
        Row row = fitted.copy(ParamMap.empty())
                .setPredContribTop(2)
                .transform(rows)
                .first();

        assertThat(row.<Row>getList(row.fieldIndex("why")))
                .map(each -> Map.entry(each.getString(0), each.getDouble(1)))
                .containsExactlyElementsOf(
                        model.explain(values(row)).get(0).strongest(2).entrySet());
    }

    @Test
    void aWrongRowIsRejectedByItsColumn() {
        Map<String, Object> row = values(rows.first());

        Map.of("amount", "much", "moment", 5, "item", List.of(), "sizes", new int[3], "shop", 4.6e18)
                .forEach((column, value) -> assertThatThrownBy(() -> model.predict(with(row, column, value)))
                        .isInstanceOf(InvalidInputException.class)
                        .hasMessageContaining("column " + column));
        row.put("items", row.remove("item"));
        assertThatThrownBy(() -> model.predict(row)).hasMessageContainingAll("no column item", "it has items");
        assertThatThrownBy(() -> TableModel.load(directory)).hasMessageContaining("model.json");
    }
}
