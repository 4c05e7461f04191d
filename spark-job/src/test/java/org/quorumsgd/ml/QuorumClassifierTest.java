package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.ml.Pipeline;
import org.apache.spark.ml.PipelineModel;
import org.apache.spark.ml.PipelineStage;
import org.apache.spark.ml.evaluation.RegressionEvaluator;
import org.apache.spark.ml.feature.StandardScaler;
import org.apache.spark.ml.feature.StringIndexer;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.ml.param.DoubleParam;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.tuning.CrossValidatorModel;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.examples.PipelineProgram;

/** The estimators in what Spark ML has around them, on points of a grid that a line parts. */
final class QuorumClassifierTest {
    private static final int SIDE = 20;
    private static SparkSession spark;
    private static Dataset<Row> rows;

    @BeforeAll
    static void open() {
        spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .getOrCreate();
        List<Row> points = IntStream.range(0, SIDE * SIDE)
                .mapToObj(i -> {
                    double x = i % SIDE;
                    double y = i / SIDE;
                    return RowFactory.create(x, y, x < y ? "below" : "above", 2 * x - y);
                })
                .toList();
        rows = spark.createDataFrame(
                        points,
                        new StructType()
                                .add("x", DataTypes.DoubleType)
                                .add("y", DataTypes.DoubleType)
                                .add("side", DataTypes.StringType)
                                .add("number", DataTypes.DoubleType))
                .repartition(3)
                .cache();
    }

    @AfterAll
    static void close() {
        spark.stop();
    }

    static QuorumClassifier classifier() {
        return new QuorumClassifier()
                .setLabelCol("label")
                .option("agents", 2)
                .option("batch-size", 16)
                .option("epochs", 5)
                .option("model.hidden", List.of(8))
                .option("theory.lanczos-steps", 0);
    }

    private static Pipeline pipeline(PipelineStage last) {
        return new Pipeline().setStages(new PipelineStage[] {
            new StringIndexer().setInputCol("side").setOutputCol("label"),
            new VectorAssembler().setInputCols(new String[] {"x", "y"}).setOutputCol("columns"),
            new StandardScaler().setInputCol("columns").setOutputCol("features"),
            last
        });
    }

    private static List<Row> predictions(PipelineModel model) {
        return model.transform(rows)
                .orderBy("x", "y")
                .select("prediction", "probability", "rawPrediction")
                .collectAsList();
    }

    /** The label is told by which one of 100 features is set; without a network's name the table preset takes the vectors as they are. */
    @Test
    void byDefaultLongSparseVectorsAreLearntByTheTablePreset() {
        int dimension = 1 << 18;
        List<Row> hashed = IntStream.range(0, 1000)
                .mapToObj(i -> RowFactory.create(
                        Vectors.sparse(dimension, new int[] {i % 100, 200_000 + i}, new double[] {1, 1}),
                        (double) (i % 2)))
                .toList();
        Dataset<Row> table = spark.createDataFrame(
                hashed,
                new StructType().add("features", SQLDataTypes.VectorType()).add("label", DataTypes.DoubleType));
        QuorumClassificationModel model = new QuorumClassifier()
                .option("agents", 1)
                .option("epochs", 4)
                .option("coupling.period", 5)
                .fit(table);
        assertThat(model.numFeatures()).isEqualTo(dimension);
        assertThat(model.summary().delivered()).isNotNull();
        assertThat(model.transform(table).filter("prediction != label").count()).isLessThan(20);
        assertThat(model.predict(hashed.get(1).getAs(0))).isEqualTo(1);
    }

    @Tag("slow")
    @Test
    void theBestOfSomeGainsPredictsTheSameBitsInALaterApplication(@TempDir Path directory) throws IOException {
        CrossValidatorModel best = PipelineProgram.train(rows);
        assertThat(best.avgMetrics()).hasSize(2);
        assertThat(Arrays.stream(best.avgMetrics()).min().orElseThrow()).isGreaterThan(0.8);
        PipelineModel model = (PipelineModel) best.bestModel();
        QuorumClassificationModel trained = (QuorumClassificationModel) model.stages()[3];
        assertThat(trained.summary().quorumSha256()).hasSize(64);
        assertThat(trained.rounds().columns()).contains("train_loss", "spread");
        assertThat(trained.rounds().count()).isEqualTo(trained.summary().rounds());

        List<Row> expected = predictions(model);
        String path = directory.resolve("model").toString();
        model.save(path);
        spark.stop();
        open();
        assertThat(predictions(PipelineModel.load(path))).isEqualTo(expected);
    }

    /** It was saved by version 0.1, and its files stay as they are. */
    @Test
    void aModelOfTheFirstVersionStillPredictsTheSame() {
        QuorumClassificationModel stored =
                QuorumClassificationModel.load("src/test/resources/org/quorumsgd/ml/model-0.1");
        assertThat(stored.predictProbability(Vectors.dense(0, 0)).toArray())
                .containsExactly(new double[] {0.98016363, 0.01983637}, within(1e-6));
    }

    @Test
    void aRegressorLearnsANumber() {
        QuorumRegressor regressor = new QuorumRegressor()
                .setLabelCol("number")
                .option("agents", 2)
                .option("batch-size", 16)
                .option("epochs", 10)
                .option("model.hidden", List.of(8))
                .option("theory.lanczos-steps", 0);
        Dataset<Row> predicted = pipeline(regressor).fit(rows).transform(rows);
        assertThat(new RegressionEvaluator()
                        .setLabelCol("number")
                        .setMetricName("r2")
                        .evaluate(predicted))
                .isGreaterThan(0.9);
    }

    @Test
    void anEstimatorKeepsItsKeysWhenItIsSavedAndCopied(@TempDir Path directory) throws IOException {
        QuorumClassifier classifier = classifier().option("coupling.gain", 3);
        String path = directory.resolve("classifier").toString();
        classifier.save(path);
        for (QuorumClassifier same : List.of(QuorumClassifier.load(path), classifier.copy(ParamMap.empty()))) {
            assertThat(KeyParams.assignments(same)).isEqualTo(KeyParams.assignments(classifier));
        }
        assertThat(KeyParams.assignments(classifier)).contains("coupling.gain=3.0", "model.hidden=[8]");
        ParamMap fromAGrid = new ParamMap().put((DoubleParam) classifier.key("coupling.gain"), 5.0);
        assertThat(KeyParams.assignments(classifier.copy(fromAGrid))).contains("coupling.gain=5.0");
        assertThatThrownBy(() -> classifier.option("coupling.gian", 1))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("Invalid parameter: coupling.gian");
    }
}
