package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.File;
import java.io.IOException;
import java.nio.FloatBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.apache.commons.io.FileUtils;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.inputs.InputType;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.nd4j.linalg.activations.Activation;
import org.quorumsgd.backend.saved.OnnxRuntime;
import org.quorumsgd.backend.torch.Scripts;
import org.quorumsgd.data.table.Customers;
import org.quorumsgd.run.Summary;
import org.quorumsgd.score.Table;

/** Finished runs applied to rows by the command, from their directories alone. */
final class ScoreCommandTest {
    private static final String FEW_ROUNDS = """
            name = few
            agents = 3
            rounds = 20
            batch-size = 32
            evaluation.batch-size = 50
            theory.lanczos-steps = 0
            probe.every-epochs = 0
            data.format = digits
            """;
    private static final int TEST_IMAGES = 359;
    private static final int PIXELS = 64;

    @TempDir
    private Path directory;

    @TempDir
    private static Path tables;

    /** ONNX Runtime adds in another order than the run did; of numbers near 1 that shows in the seventh digit. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "model { preset = mlp, hidden = [24, 12] }",
                "model { preset = lenet, backend = torch }",
                "model { preset = boffi-cnn, channels = [3, 4, 5], fully-connected = 6, dropout = 0.3 }",
                "model { preset = boffi-cnn, channels = [3, 4, 5], fully-connected = 6, batch-norm-evaluation = batch }",
            })
    void presetsGiveTheRunsOwnTestErrorHereAndInOnnx(String model) throws Exception {
        Summary summary = train(FEW_ROUNDS + model);
        List<Row> rows = scoreOwnTestData(summary);
        if (model.contains("= batch")) {
            return; // its predictions depend on what shares a batch, which a graph for single images does not know
        }
        float[][] probabilities =
                OnnxRuntime.run(directory.resolve("run/model.onnx"), pixels(rows), rows.size(), 1, 8, 8);
        for (int i = 0; i < rows.size(); i++) {
            assertProbabilities(probabilities[i], rows.get(i));
        }
    }

    private static void assertProbabilities(float[] actual, Row row) {
        List<Float> expected = row.getList(row.fieldIndex("probability"));
        assertThat(actual).hasSize(expected.size());
        for (int c = 0; c < actual.length; c++) {
            assertThat(actual[c]).isCloseTo(expected.get(c), within(1e-5f));
        }
    }

    @Tag("slow")
    @Test
    void aNetworkOfOnesOwnGivesTheRunsOwnTestError() throws IOException {
        Path script = Files.copy(Scripts.mlp(), directory.resolve("net.pt"));
        scoreOwnTestData(train(FEW_ROUNDS + "model { backend = torch, file = \"" + script + "\" }"));
    }

    @Test
    void aNetworkOfDeeplearning4jGivesTheRunsOwnTestError() throws IOException {
        String json = new NeuralNetConfiguration.Builder()
                .list()
                .layer(new DenseLayer.Builder()
                        .nOut(12)
                        .activation(Activation.TANH)
                        .build())
                .layer(new OutputLayer.Builder()
                        .nOut(10)
                        .activation(Activation.SOFTMAX)
                        .build())
                .setInputType(InputType.convolutional(8, 8, 1))
                .build()
                .toJson();
        Path network = Files.writeString(directory.resolve("net.json"), json);
        scoreOwnTestData(train(FEW_ROUNDS + "model.file = \"" + network + "\""));
    }

    /** Rows with gaps, categories and dates: those of the run's own test, and the same as a table that the run has not seen. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"churn", "revenue"})
    void aTableGivesTheRunsOwnTestErrorHereAndInOnnx(String label) throws Exception {
        Summary summary = train("""
                name = few
                agents = 2
                epochs = 3
                batch-size = 32
                theory.lanczos-steps = 0
                model { hidden = [8], loss = %s }
                data { format = table, path = "%s", test-path = "%s", label-column = %s, features = ["*", "!customer_id"] }
                """.formatted(
                        label.equals("churn") ? "cross-entropy" : "squared",
                        customers("train.parquet", 600),
                        customers("test.parquet", 200),
                        label));
        assertThat(score("--keep", "label,numbers", "--to", path("scores")).out())
                .containsAll(verdict(summary));
        assertThat(score("--data", customers("test.parquet", 200), "--to", path("scores.csv"))
                        .out())
                .containsAll(verdict(summary));
        try (SparkSession spark = session()) {
            assertThat(spark.read()
                            .option("header", true)
                            .csv(path("scores.csv"))
                            .columns())
                    .contains("prediction", "churn");
            List<Row> rows = spark.read().parquet(path("scores")).collectAsList();
            assertThat(rows).hasSize(200);
            int width = rows.get(0).getList(rows.get(0).fieldIndex("numbers")).size();
            FloatBuffer numbers = FloatBuffer.allocate(rows.size() * width);
            rows.forEach(row -> row.<Float>getList(row.fieldIndex("numbers")).forEach(numbers::put));
            float[][] outputs =
                    OnnxRuntime.run(directory.resolve("run/model.onnx"), numbers.array(), rows.size(), width);
            for (int i = 0; i < outputs.length; i++) {
                Row row = rows.get(i);
                if (label.equals("churn")) {
                    assertProbabilities(outputs[i], row);
                } else {
                    double expected = row.getDouble(row.fieldIndex("prediction"));
                    assertThat((double) outputs[i][0]).isCloseTo(expected, within(1e-5 * Math.abs(expected)));
                }
            }
        }
    }

    /** Their directories were written by version 0.1 and stay as they are. */
    @ParameterizedTest
    @ValueSource(strings = {"run-0.1", "script-0.1", "table-0.1"})
    void runsOfTheFirstVersionAreStillScored(String name) throws IOException {
        copyRun(name);
        Summary summary = new RunFiles(directory.resolve("run")).summary();
        Path rows = directory.resolve("run/test.csv");
        InProcess scored = Files.exists(rows) ? score("--data", rows.toString()) : score();
        assertThat(scored.out()).containsAll(verdict(summary));
    }

    @Test
    void aTableThatIsNotThereIsOneLine() throws IOException {
        copyRun("table-0.1");
        String rows = path("run/test.csv");
        String missing = path("missing.csv");
        assertThat(InProcess.run("score", path("run"), "--data", missing)).satisfies(refused -> {
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.err())
                    .singleElement()
                    .asString()
                    .startsWith("Invalid --data: " + missing + " (expected a table that Spark reads as csv; ");
        });
        assertThat(InProcess.run("score", path("run"), "--data", rows, "--to", "sales.scores"))
                .satisfies(refused -> {
                    assertThat(refused.exitCode()).isEqualTo(2);
                    assertThat(refused.err())
                            .containsExactly("Invalid destination: sales.scores"
                                    + " (expected a path, or a table in a database of Spark's catalog)");
                });
    }

    @Tag("slow")
    @Test
    void eachNightIsAPartitionThatOnlyItsOwnerReplaces() throws IOException {
        copyRun("run-0.1");
        String to = path("nights");
        score("--to", to, "--partition", "night=1");
        score("--to", to, "--partition", "night=2");
        assertThat(InProcess.run("score", path("run"), "--to", to, "--partition", "night=2"))
                .satisfies(again -> {
                    assertThat(again.exitCode()).isEqualTo(2);
                    assertThat(again.err())
                            .containsExactly(
                                    "Invalid destination: " + to
                                            + ", night=2 (expected one that does not exist yet; --append adds to it, --overwrite replaces it)");
                });
        score("--to", to, "--partition", "night=2", "--append");
        score("--to", to, "--partition", "night=1", "--overwrite");
        try (SparkSession spark = session()) {
            assertThat(spark.read()
                            .parquet(to)
                            .groupBy("night")
                            .count()
                            .orderBy("night")
                            .collectAsList())
                    .containsExactly(RowFactory.create(1, (long) TEST_IMAGES), RowFactory.create(2, 2L * TEST_IMAGES));
        }
    }

    /** Tables of the embedded Spark are forgotten when a command ends. */
    @Test
    void aWordIsAPathWhereTheCatalogWouldForgetIt() throws IOException {
        try (SparkSession spark = session()) {
            assertThat(new Table("scores").isPath(spark)).isTrue();
            spark.range(1).createOrReplaceTempView("known");
            assertThat(new Table("known").isPath(spark)).isFalse();
            assertThat(new Table("sales.scores").isPath(spark)).isFalse();
            spark.conf().set("spark.sql.defaultCatalog", "spark_catalog");
            assertThat(new Table("scores").isPath(spark)).isFalse();
        }
    }

    private void copyRun(String name) throws IOException {
        FileUtils.copyDirectory(new File("src/test/resources/org/quorumsgd/cli/" + name), new File(path("run")));
    }

    private static String customers(String file, int rows) throws IOException {
        Path table = tables.resolve(file);
        if (!Files.exists(table)) {
            try (SparkSession spark = session()) {
                Customers.of(spark, rows, 1).write().parquet(table.toString());
            }
        }
        return table.toString();
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private InProcess score(String... arguments) {
        List<String> command = new ArrayList<>(List.of("score", path("run")));
        command.addAll(List.of(arguments));
        InProcess scored = InProcess.run(command.toArray(String[]::new));
        assertThat(scored.exitCode()).as("%s", scored).isZero();
        return scored;
    }

    private static List<String> verdict(Summary summary) {
        return List.of(
                String.format(Locale.ROOT, "  %-18s %.4f", "error", Objects.requireNonNull(summary.testError())),
                String.format(Locale.ROOT, "  %-18s %.4f", "loss", Objects.requireNonNull(summary.testLoss())));
    }

    private Summary train(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("run.conf"), text);
        InProcess command = InProcess.run("train", file.toString(), "--out", directory.toString(), "--run-id", "run");
        assertThat(command.exitCode()).as("%s", command).isZero();
        return new RunFiles(directory.resolve("run")).summary();
    }

    /** Checks what the command says and what it writes. */
    private List<Row> scoreOwnTestData(Summary summary) throws IOException {
        assertThat(score("--keep", "row,label,image", "--to", path("scores")).out())
                .containsAll(verdict(summary));
        try (SparkSession spark = session()) {
            List<Row> rows = spark.read().parquet(path("scores")).orderBy("row").collectAsList();
            assertThat(rows).hasSize(TEST_IMAGES);
            long wrong = rows.stream()
                    .filter(row -> !row.getString(row.fieldIndex("label"))
                            .equals(String.valueOf(row.getInt(row.fieldIndex("prediction")))))
                    .count();
            assertThat((double) wrong / TEST_IMAGES).isEqualTo(summary.testError());
            return rows;
        }
    }

    private static SparkSession session() {
        return SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.bindAddress", "127.0.0.1")
                .getOrCreate();
    }

    private static float[] pixels(List<Row> rows) {
        float[] pixels = new float[rows.size() * PIXELS];
        for (int i = 0; i < rows.size(); i++) {
            byte[] image = rows.get(i).getAs("image");
            for (int j = 0; j < PIXELS; j++) {
                pixels[i * PIXELS + j] = image[j] & 0xff;
            }
        }
        return pixels;
    }
}
