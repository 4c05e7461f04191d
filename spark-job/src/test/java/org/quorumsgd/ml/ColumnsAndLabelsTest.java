package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.ml.classification.OneVsRest;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.linalg.Vectors;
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
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.InvalidInputException;

/** The estimators on the columns and labels that the command line takes. */
@Tag("slow")
final class ColumnsAndLabelsTest {
    private static SparkSession spark;
    private static Dataset<Row> rows;
    private static QuorumClassificationModel model;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void fit() {
        spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", 1)
                .getOrCreate();
        rows = spark.sql("""
                select id, if(id % 7 = 0, null, id % 50) `age.years`, if(id % 2 = 0, 'basic', 'pro') plan,
                    date_add(date'2024-01-01', int(id)) since, string(date_add(date'2020-01-01', int(id))) written,
                    array(id % 2, id / 100) scores, if(id % 2 = 0, 'no', 'yes') churn
                from range(0, 120, 1, 1)""").cache();
        model = classifier()
                .setFeaturesCols("*", "!id", "plan")
                .setLabelCol("churn")
                .option("data.class-weights", "balanced")
                .option("output.dir", directory.resolve("runs").toString())
                .fit(rows);
    }

    @AfterAll
    static void close() {
        spark.stop();
    }

    private static QuorumClassifier classifier() {
        return new QuorumClassifier().option("agents", 1).option("rounds", 6).option("coupling.period", 8);
    }

    private static List<Row> predictions(QuorumClassificationModel by, Dataset<Row> of) {
        return by.transform(of).select("prediction", "probability").collectAsList();
    }

    @Test
    void columnsAreFoundByNameAndStayAsTheyAre() {
        Dataset<Row> scored = model.transform(rows);

        assertThat(model.featureNames()).containsExactly("age.years", "plan", "scores", "since", "written");
        assertThat(model.classes()).containsExactly("no", "yes");
        assertThat(model.evaluation().orElseThrow().split()).isEqualTo("validation");
        assertThat(scored.where("prediction != churn").count()).isZero();
        assertThat(scored.schema()).isEqualTo(model.transformSchema(rows.schema()));
        assertThat(scored.drop("rawPrediction", "probability", "prediction").collectAsList())
                .isEqualTo(rows.collectAsList());
        assertThat(predictions(
                        model,
                        rows.selectExpr(
                                "date(written) written", "scores", "string(since) since", "plan PLAN", "`age.years`")))
                .isEqualTo(predictions(model, rows));
        assertThatThrownBy(() -> model.transform(rows.withColumnRenamed("plan", "plans")))
                .hasMessage("Invalid feature column: plan (expected a column of the DataFrame; did you mean plans?)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id % 2 * 2 - 1",
                "id % 2 + 0.5",
                "id % 2 = 0",
                "string(id % 2)",
                "date_add(date'2024-02-28', int(id % 2))",
                "timestamp_micros(1700000000123457 + id % 2)",
                "if(id % 2 = 0, '2024-01-01', '2024-02-01')"
            })
    void labelsComeBackAsTheyWere(String label) {
        Dataset<Row> labelled = rows.selectExpr("scores features", label + " label");
        QuorumClassifier classifier = classifier();

        Dataset<Row> scored = classifier.fit(labelled).transform(labelled);

        assertThat(scored.where("prediction = label").count()).isEqualTo(120);
        assertThat(scored.schema().apply("prediction").dataType())
                .isEqualTo(classifier
                        .transformSchema(labelled.schema())
                        .apply("prediction")
                        .dataType());
    }

    @Test
    void oneVsRestPassesWeights() {
        Dataset<Row> weighted = new VectorAssembler()
                .setInputCols(new String[] {"x"})
                .setOutputCol("features")
                .transform(rows.selectExpr("1.0 x", "double(id % 2) label", "id % 2 * 99 + 1 w"));

        QuorumClassificationModel second = (QuorumClassificationModel) new OneVsRest()
                .setClassifier(
                        classifier().option("data.validation-fraction", 0).option("learning-rate.initial", 0.1))
                .setWeightCol("w")
                .fit(weighted)
                .models()[1];

        assertThat(second.predictProbability(Vectors.dense(1)).apply(1)).isGreaterThan(0.9);
    }

    @Test
    void aRunDirectoryAndASavedModelAreTheSameModel() throws IOException {
        String saved = directory.resolve("saved").toString();
        model.save(saved);
        String run;
        try (Stream<Path> runs = Files.list(directory.resolve("runs"))) {
            run = runs.filter(path -> Files.exists(path.resolve("manifest.json")))
                    .findFirst()
                    .orElseThrow()
                    .toString();
        }

        assertThat(predictions(QuorumClassificationModel.load(run), rows)).isEqualTo(predictions(model, rows));
        assertThat(SavedRun.open(saved, spark.sparkContext().hadoopConfiguration(), List.of())
                        .card()
                        .classes())
                .containsExactly("no", "yes");
        assertThatThrownBy(() -> QuorumRegressionModel.load(saved))
                .hasMessageEndingWith("load this one with QuorumClassificationModel)");
    }

    @Test
    void aWarmStartContinuesFromAModel() {
        QuorumClassifier still = classifier()
                .setFeaturesCols("*", "!id", "plan")
                .setLabelCol("churn")
                .option("rounds", 1)
                .option("learning-rate.initial", 1e-9)
                .setInitialModel(model);

        Vector continued = predictions(still.fit(rows), rows).get(0).getAs(1);

        assertThat(continued.apply(0))
                .isCloseTo(predictions(model, rows).get(0).<Vector>getAs(1).apply(0), within(1e-4));
        assertThatThrownBy(still::write).hasMessageStartingWith("Invalid initialModel of an estimator that is saved");
    }

    @Test
    void threeRowsAreEnoughForMoreAgents() {
        Dataset<Row> three = rows.limit(3).selectExpr("scores features", "churn label");

        assertThat(new QuorumClassifier()
                        .fit(three)
                        .transform(three)
                        .where("prediction = label")
                        .count())
                .isEqualTo(3);
    }

    @Test
    void mistakesGetOneLine() {
        assertThatThrownBy(() -> new QuorumRegressor()
                        .setFeaturesCol("scores")
                        .setLabelCol("id")
                        .option("model.loss", "cross-entropy")
                        .fit(rows))
                .hasMessage(
                        "Invalid model.loss: cross-entropy (expected squared or absolute or huber or poisson or tweedie or gamma or quantile or logistic; QuorumClassifier predicts classes)");
        assertThatThrownBy(() -> classifier()
                        .setFeaturesCol("scores")
                        .setLabelCol("churn")
                        .setValidationIndicatorCol("id")
                        .fit(rows))
                .hasMessage("Invalid type of the validation indicator column id: bigint (expected boolean)");
        assertThatThrownBy(
                        () -> classifier().fit(rows.selectExpr("scores features", "9007199254740992 + id % 2 label")))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("cast the column to string");
    }
}
