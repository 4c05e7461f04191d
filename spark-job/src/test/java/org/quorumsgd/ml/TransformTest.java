package org.quorumsgd.ml;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.input_file_name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.ml.Transformer;
import org.apache.spark.ml.classification.LogisticRegression;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code transform} treats a DataFrame as Spark ML's own models do. */
final class TransformTest {
    private static final String[] MODELS = {"rawPrediction", "probability", "prediction"};
    private static SparkSession spark;
    private static QuorumClassificationModel model;
    private static Transformer sparks;
    private static Dataset<Row> rows;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        spark = SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", 1)
                .config("spark.sql.ansi.enabled", true)
                .getOrCreate();
        model = QuorumClassificationModel.load("src/test/resources/org/quorumsgd/ml/model-0.1");
        rows = new VectorAssembler()
                .setInputCols(new String[] {"x", "label"})
                .setOutputCol("features")
                .transform(spark.sql("select id, id / 2 x, double(id % 2) label from range(4)"));
        sparks = new LogisticRegression().setMaxIter(1).fit(rows);
    }

    @AfterAll
    static void close() {
        spark.stop();
    }

    private static void assertLikeSpark(Function<Transformer, Dataset<Row>> use) {
        Dataset<Row> expected = use.apply(sparks).drop(MODELS);
        Dataset<Row> found = use.apply(model).drop(MODELS);
        assertThat(found.schema()).isEqualTo(expected.schema());
        assertThat(found.collectAsList()).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected.collectAsList());
    }

    @Test
    void theOtherColumnsStayAsTheyAre() {
        Dataset<Row> shops = spark.sql("select id + 100 id, id customer from range(3)");
        Dataset<Row> joined = rows.join(shops, rows.col("id").equalTo(shops.col("customer")));
        assertLikeSpark(any -> any.transform(joined));
        assertLikeSpark(any -> any.transform(joined).select(shops.col("id"), rows.col("id")));
        assertLikeSpark(any -> any.transform(rows.as("r")).select("r.id"));
        assertLikeSpark(any -> any.transform(rows.select(
                col("features"),
                col("x").as(
                                "sepal.length",
                                new MetadataBuilder().putString("comment", "cm").build()),
                col("x").as("back`tick"))));
        assertLikeSpark(any -> any.transform(
                        rows.selectExpr("features", "date'1582-10-10' day", "timestamp'0001-01-01 00:00:00' never"))
                .selectExpr("string(day)", "string(never)"));
    }

    @Test
    void theResultIsAnOrdinaryDataFrame() throws Exception {
        Dataset<Row> scored = model.transform(rows);
        assertThat(scored.columns()).isEqualTo(sparks.transform(rows).columns());
        assertThat(scored.schema().fields())
                .containsExactlyInAnyOrder(model.transformSchema(rows.schema()).fields());
        List<Row> expected = scored.select("id", "prediction").collectAsList();
        assertThat(scored.as("a")
                        .join(scored.as("b"), "id")
                        .where("a.prediction = b.prediction")
                        .select("id", "b.prediction")
                        .collectAsList())
                .containsExactlyInAnyOrderElementsOf(expected);
        scored.createGlobalTempView("scored");
        assertThat(spark.newSession()
                        .sql("select id, prediction from global_temp.scored")
                        .collectAsList())
                .isEqualTo(expected);
        scored.cache();
        assertThat(scored.select("id").queryExecution().executedPlan().toString())
                .contains("InMemoryTableScan");
        scored.unpersist();
    }

    @Test
    void denseAndSparseVectorsGetThePredictionsOfSingleRows() {
        List<Vector> vectors = List.of(
                Vectors.dense(1.5, -2),
                Vectors.sparse(2, new int[] {1}, new double[] {3}),
                Vectors.zeros(2).toSparse());
        List<Row> scored = model.transform(spark.createDataFrame(
                        vectors.stream().map(RowFactory::create).toList(),
                        new StructType().add("features", SQLDataTypes.VectorType())))
                .collectAsList();
        for (int i = 0; i < vectors.size(); i++) {
            Row row = scored.get(i);
            assertThat(row.<Vector>getAs("probability").toArray())
                    .containsExactly(model.predictProbability(vectors.get(i)).toArray(), within(1e-6));
            assertThat(row.<Vector>getAs("rawPrediction").toArray())
                    .containsExactly(model.predictRaw(vectors.get(i)).toArray(), within(1e-4));
            assertThat(row.<Double>getAs("prediction")).isEqualTo(model.predict(vectors.get(i)));
        }
    }

    @Test
    void filesAreReadWithoutUnusedColumnsAndAsAStream() throws Exception {
        String path = directory.resolve("rows").toString();
        rows.write().option("maxRecordsPerFile", 2).parquet(path);
        Dataset<Row> files = spark.read().parquet(path);
        Dataset<Row> batch = model.transform(files).select("id", "probability");
        assertThat(batch.queryExecution().executedPlan().toString())
                .contains("ReadSchema: struct<id:bigint,features:")
                .doesNotContain("label");
        assertLikeSpark(any -> any.transform(files).select(col("id"), input_file_name(), col("_metadata.file_name")));

        StreamingQuery stream = model.transform(
                        spark.readStream().schema(rows.schema()).parquet(path))
                .select("id", "probability")
                .writeStream()
                .format("memory")
                .queryName("streamed")
                .option("checkpointLocation", directory.resolve("checkpoint").toString())
                .start();
        stream.processAllAvailable();
        stream.stop();
        assertThat(spark.table("streamed").collectAsList()).containsExactlyInAnyOrderElementsOf(batch.collectAsList());
    }
}
