package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.predict.TableModel;
import org.quorumsgd.run.Summary;

/** What a fit reports and stores, on tables that invite a model to cheat. */
@Tag("slow")
final class HonestFitTest {
    private static SparkSession spark;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.host", "127.0.0.1")
                .getOrCreate();
    }

    @AfterAll
    static void stop() {
        spark.stop();
    }

    private static QuorumClassifier classifier(String... features) {
        return new QuorumClassifier().setFeaturesCols(features).setLabelCol("y").option("effort", "fast");
    }

    /** Each of 300 patients has eight visits and one diagnosis, which is a coin's toss. */
    private static Dataset<Row> patients() {
        return spark.sql("""
                SELECT concat('p', who) patient, sin(who) height, cos(3 * who) weight, sin(id) pulse, pmod(hash(who), 2) y
                FROM (SELECT id, id % 300 who FROM range(2400))""");
    }

    private Path saved(QuorumClassificationModel model) throws IOException {
        Path path = directory.resolve("model");
        model.write().overwrite().save(path.toString());
        return path;
    }

    private double validationError(QuorumClassifier classifier, Dataset<Row> rows) throws IOException {
        Path file = saved(classifier.fit(rows)).resolve("run/summary.json");
        return Objects.requireNonNull(
                Summary.fromJson("summary", Files.readAllBytes(file)).validationError());
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "* !patient", "height weight"})
    void wholePatientsAreHeldOut(String features) throws IOException {
        assertThat(validationError(classifier(features.split(" ", -1)), patients()))
                .isGreaterThan(0.3);
        assertThat(directory.resolve("model/run/split.json"))
                .content()
                .containsIgnoringCase("entity")
                .contains("patient");
    }

    @Test
    void soTheyAreIfTheirIdsAreDoublesWithGaps() throws IOException {
        Dataset<Row> rows =
                patients().selectExpr("if(pulse > 0.999, null, double(substr(patient, 2))) patient", "pulse", "y");

        assertThat(validationError(classifier("*").option("selection.refit", true), rows))
                .isGreaterThan(0.3);
    }

    @Test
    void soTheyAreIfTheirRowsAreIdentical() throws IOException {
        assertThat(validationError(classifier("*"), patients().drop("pulse"))).isGreaterThan(0.3);
    }

    @Test
    void aFinalTrainingDoesNotLearnTheirIds() throws IOException {
        QuorumClassificationModel model =
                classifier("*").option("selection.refit", true).fit(patients());

        assertThat(model.featureNames()).containsExactly("height", "pulse", "weight");
    }

    @Test
    void aCopyOfTheLabelIsRefusedAmongFewCategoriesAndInARoundedUnit() {
        Dataset<Row> states = spark.sql(
                "SELECT concat('s', id % 2) state, id % 3 plan, concat('r', id div 6 % 4) region, id % 2 y FROM range(2400)");
        Dataset<Row> prices = spark.sql(
                "SELECT cos(id) age, round(0.9 * y, 2) dollars, y FROM (SELECT id, round(100 + 90 * sin(id), 2) y FROM range(900))");

        assertThatThrownBy(() -> classifier("*").fit(states)).hasMessageStartingWith("Invalid feature state");
        assertThatThrownBy(() -> new QuorumRegressor()
                        .setFeaturesCols("*")
                        .setLabelCol("y")
                        .fit(prices))
                .hasMessageStartingWith("Invalid feature dollars");
    }

    @Test
    void aStatedSplitStays() throws IOException {
        assertThat(validationError(classifier("*").option("data.split-by", "random"), patients()))
                .isLessThan(0.1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "if(y = 1, 'closed', concat('open', id % 2))",
                "concat(y, '-', id % 7)",
                "1 - y",
                "if(y = 1, sin(id), null)",
                "y * (2 + sin(id))"
            })
    void theLabelInOtherWordsIsRefusedUnlessItIsNamed(String copy) throws IOException {
        Dataset<Row> rows = spark.sql(
                "SELECT cos(id) age, y, " + copy + " state FROM (SELECT id, pmod(hash(id), 2) y FROM range(400))");

        assertThatThrownBy(() -> classifier("*").fit(rows))
                .hasMessageStartingWith("Invalid feature state: it gives the label y away");
        assertThat(validationError(classifier("*", "state"), rows)).isLessThan(0.05);
    }

    @Test
    void aModelNamesNobodyWithFewerThanFiveRows() throws IOException {
        Dataset<Row> rows = spark.sql("""
                SELECT if(id < 2000, concat('often', id % 100, '@'), concat('seldom', id % 150, '@')) email, sin(id) x,
                    int(pmod(hash(id), 10) < if(pmod(hash(id % 100), 2) = 0, 2, 8)) y
                FROM range(2600)""");

        Path run = saved(classifier("*").fit(rows)).resolve("run");

        for (String file : new String[] {"preparation.json", "serving.onnx"}) {
            String text = new String(Files.readAllBytes(run.resolve(file)), StandardCharsets.ISO_8859_1);
            assertThat(IntStream.range(0, 100)).allMatch(i -> text.contains("often" + i + "@"));
            assertThat(text.contains("seldom")).as(file).isFalse();
        }
    }

    @Test
    void aRowNamesItsColumnsInAnyLetterCase() throws IOException {
        TableModel model = TableModel.load(saved(classifier("pulse").fit(patients())));

        assertThat(model.predict(Map.of("PULSE", 0.5)).value("1"))
                .isEqualTo(model.predict(Map.of("pulse", 0.5)).value("1"));
    }

    @Test
    void thresholdsAreRefusedWhereTheyWouldBeIgnored() throws IOException {
        double[] thresholds = {0.9, 0.1};
        Path path = saved(classifier("pulse").setThresholds(thresholds).fit(patients()));

        assertThatThrownBy(() -> TableModel.load(path)).hasMessageStartingWith("Invalid thresholds: [0.9,0.1]");
        assertThatThrownBy(() -> classifier("pulse")
                        .setThresholds(thresholds)
                        .option("output.dir", directory.toString())
                        .fit(patients()))
                .hasMessageStartingWith("Invalid thresholds");
    }
}
