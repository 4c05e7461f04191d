package org.quorumsgd.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.quorumsgd.cli.ReleasedRunsTest.json;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.reflect.Array;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.spark.ml.Transformer;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.ml.QuorumClassificationModel;
import org.quorumsgd.ml.QuorumRegressionModel;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Summary;

/** Every loss and every role of a column, through training, {@code score}, {@code transform} and the served model. */
@Tag("slow")
final class ObjectivesTest {
    private static final int ROWS = 900;

    /** The last rows are the test rows, and test.csv holds them again. */
    private static final int TEST_ROWS = 200;

    private static final String HEADER = "x,part,w,years,base,y,share,kind,far,count,excess";

    /** The settings of each case. The label y is between 0 and 1, which suits every loss of numbers. */
    private static final Map<String, String> CASES = new LinkedHashMap<>();

    static {
        for (TrainingLoss loss : TrainingLoss.values()) {
            CASES.put(
                    loss.label(),
                    "model.loss = " + loss.label() + ", data.label-column = " + (loss.isOfClasses() ? "kind" : "y"));
        }
        CASES.put(
                "exposure",
                "model.loss = tweedie, model.tweedie-power = 1.2, data { label-column = count, exposure-column = years }");
        CASES.put("positive", "data { label-column = kind, positive-class = no }, selection.threshold = 0.9");
        CASES.put("offset", "model.loss = squared, data { label-column = count, offset-column = base }");
        CASES.put("floor", "model.loss = quantile, data { label-column = excess, offset-column = base }");
        CASES.put("floors", "model.loss = quantile, data { label-columns = [excess, base], features = [x, years] }");
        CASES.put("margin", "model.loss = logistic, data { label-column = share, offset-column = base }");
        CASES.put("labels", "model.loss = quantile, model.quantiles = [0.025, 0.975], data.label-columns = [y, far]");
        CASES.put(
                "threshold",
                "data { label-column = kind, class-weights = balanced }, selection { threshold-metric = f1, metric = roc-auc }");
    }

    @TempDir
    private static Path directory;

    @BeforeAll
    static void writeRows() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<String> lines = new ArrayList<>();
        for (int row = 0; row < ROWS; row++) {
            double x = random.nextGaussian();
            double y = 1 / (1 + Math.exp(-x - 0.4 * random.nextGaussian()));
            double years = 0.1 + 4 * random.nextDouble();
            lines.add(String.format(
                    Locale.ROOT,
                    "%.4f,%s,%d,%.3f,%.3f,%.5f,%.5f,%s,%.4f,%d,%.4f",
                    x,
                    row >= ROWS - TEST_ROWS ? "test" : row % 3 == 0 ? "validation" : "train",
                    random.nextInt(y > 0.5 ? 3 : 9),
                    years,
                    years - 2,
                    y,
                    1 / (1 + Math.exp(2 - years - x)),
                    y > 0.7 ? "yes" : "no",
                    1e9 + x + 0.1 * random.nextGaussian(),
                    Math.round(3 * years * y),
                    Math.max(0, years - 3 + 2 * y)));
        }
        Files.writeString(directory.resolve("rows.csv"), HEADER + "\n" + String.join("\n", lines));
        Files.writeString(
                directory.resolve("test.csv"),
                HEADER + "\n" + String.join("\n", lines.subList(ROWS - TEST_ROWS, ROWS)));
    }

    private static InProcess train(String id, String settings) throws IOException {
        Path file = Files.writeString(
                directory.resolve(id + ".conf"), """
                model { preset = table, hidden = [8] }, agents = 2, groups = 2, batch-size = 32, epochs = 60, coupling.period = 50
                data { path = "%s", features = [x], split-column = part, weight-column = w }
                %s""".formatted(directory.resolve("rows.csv"), settings));
        return InProcess.run("train", file.toString(), "--out=" + directory, "--run-id=" + id);
    }

    private static String settings(String id) {
        return requireNonNull(CASES.get(id));
    }

    private static Stream<String> cases() {
        return CASES.keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void trainingScoreTransformAndTheServedModelAgree(String id) throws IOException, OrtException {
        InProcess trained = train(id, settings(id));
        assertThat(trained.exitCode()).as("%s", trained).isZero();
        Path run = directory.resolve(id);
        Summary summary = new RunFiles(run).summary();
        EvaluationReport evaluation = evaluation(id);
        assertThat(evaluation.beatsConstant()).as("%s", evaluation.metrics()).isTrue();

        Path scores = directory.resolve(id + "-scores.json");
        Path report = directory.resolve(id + "-report.json");
        InProcess scored = InProcess.run(
                "score",
                run.toString(),
                "--data=" + directory.resolve("test.csv"),
                "--keep=x,years,base",
                "--to=" + scores,
                "--report=" + report);
        assertThat(scored.exitCode()).as("%s", scored).isZero();
        JsonNode metrics = json(Files.readString(report)).get("metrics");
        assertThat(metrics.get("loss").asDouble()).isCloseTo(summary.testLoss(), within(1e-5));
        assertThat(summary.testMeasures())
                .hasSizeGreaterThanOrEqualTo(evaluation.metrics().size())
                .allSatisfy((key, value) ->
                        assertThat(metrics.get(key).asDouble()).as(key).isCloseTo(value, within(1e-5)));

        List<JsonNode> rows = ReleasedRunsTest.lines(scores).stream()
                .map(ReleasedRunsTest::json)
                .toList();
        List<String> columns = new ArrayList<>();
        rows.get(0).fieldNames().forEachRemaining(columns::add);
        columns.removeIf(name -> !name.startsWith("prediction"));
        assertThat(columns).isNotEmpty();
        assertTransformGives(rows, columns, run, !evaluation.classes().isEmpty());
        assertServedModelGives(rows, columns, run);
        assertWhatIsSpecial(id, summary.testMeasures(), rows, columns);
        if (id.equals("floor")) {
            assertPlainInputsGive(rows, run);
        }
    }

    private static double lowest(List<JsonNode> rows, String column) {
        return rows.stream()
                .mapToDouble(row -> row.get(column).asDouble())
                .min()
                .orElseThrow();
    }

    /** Checks the median in {@code model.onnx} and in {@code predict}, also for a row without an offset. */
    private static void assertPlainInputsGive(List<JsonNode> rows, Path run) throws OrtException {
        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        SparkSession spark = session();
        try (OrtSession session =
                environment.createSession(run.resolve("model.onnx").toString())) {
            QuorumRegressionModel model = QuorumRegressionModel.load(run.toString());
            for (JsonNode row :
                    Stream.concat(rows.stream(), Stream.of(json("{}"))).toList()) {
                float[] input = {
                    row.path("x").floatValue(), (float) row.path("base").asDouble(Double.NaN)
                };
                double expected = row.path("prediction").asDouble(Double.NaN);
                var tolerance = within(expected == 0 ? 0 : 1e-4);
                assertThat(model.predict(Vectors.dense(input[0], input[1]))).isCloseTo(expected, tolerance);
                try (OnnxTensor tensor = OnnxTensor.createTensor(environment, new float[][] {input});
                        OrtSession.Result result = session.run(Map.of("input", tensor))) {
                    assertThat((double) ((float[][]) result.get(0).getValue())[0][1])
                            .isCloseTo(expected, tolerance);
                }
            }
        } finally {
            spark.stop();
        }
    }

    static SparkSession session() {
        return SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.host", "127.0.0.1")
                .getOrCreate();
    }

    private static void assertWhatIsSpecial(
            String id, Map<String, Double> metrics, List<JsonNode> rows, List<String> columns) {
        switch (id) {
            case "quantile" -> {
                assertThat(columns).containsExactly("prediction", "prediction_q10", "prediction_q50", "prediction_q90");
                // About 170 test and 200 validation rows give the coverage a standard error of 0.05.
                assertThat(metrics.get("80_coverage")).isBetween(0.65, 0.95);
            }
            case "labels" -> {
                // Floats are 64 apart at 1e9, and the noise of that label is 0.1.
                assertThat(metrics.get("pinball_loss_of_far")).isLessThan(0.02);
                assertThat(rows)
                        .allMatch(row -> row.get("prediction_far_q2_5").asDouble()
                                <= row.get("prediction_far_q97_5").asDouble());
            }
            case "floor" ->
                columns.forEach(name -> assertThat(lowest(rows, name)).as(name).isZero());
            case "floors" -> {
                assertThat(lowest(rows, "prediction_excess_q10")).isZero();
                assertThat(lowest(rows, "prediction_base_q90")).isNegative();
            }
            case "exposure", "margin" ->
                assertThat(metrics.get("r2")).as("x alone explains half").isGreaterThan(0.8);
            case "threshold" ->
                assertThat(rows)
                        .anyMatch(row -> row.get("prediction").asText().equals("yes")
                                != row.at("/probability/1").asDouble() > 0.5);
            case "positive" ->
                assertThat(rows)
                        .allMatch(row -> row.get("prediction").asText().equals("no")
                                == (row.at("/probability/0").asDouble() >= 0.9));
            default -> {}
        }
    }

    private static void assertTransformGives(List<JsonNode> rows, List<String> columns, Path run, boolean ofClasses) {
        SparkSession session = session();
        try {
            Transformer model = ofClasses
                    ? QuorumClassificationModel.load(run.toString())
                    : QuorumRegressionModel.load(run.toString());
            List<Row> transformed = model.transform(session.read()
                            .option("header", true)
                            .schema(
                                    "x double, part string, w int, years double, base double, y double, share double, kind string, far double, count int, excess double")
                            .csv(directory.resolve("test.csv").toString()))
                    .collectAsList();
            assertThat(transformed)
                    .zipSatisfy(
                            rows,
                            (row, scored) -> columns.forEach(
                                    name -> assertThat(row.getAs(name).toString())
                                            .isEqualTo(scored.get(name).asText())));
        } finally {
            session.stop();
        }
    }

    private static void assertServedModelGives(List<JsonNode> rows, List<String> columns, Path run)
            throws OrtException {
        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        try (OrtSession session =
                environment.createSession(run.resolve("serving.onnx").toString())) {
            Map<String, OnnxTensor> inputs = new HashMap<>();
            for (String name : session.getInputNames()) {
                inputs.put(
                        name,
                        OnnxTensor.createTensor(
                                environment,
                                rows.stream()
                                        .mapToDouble(row -> row.get(name).asDouble())
                                        .toArray()));
            }
            try (OrtSession.Result result = session.run(inputs)) {
                for (String name : columns) {
                    Object served = result.get(name).orElseThrow().getValue();
                    for (int row = 0; row < rows.size(); row++) {
                        JsonNode scored = rows.get(row).get(name);
                        if (scored.isTextual()) {
                            assertThat(Array.get(served, row)).isEqualTo(scored.asText());
                        } else {
                            assertThat(Array.getDouble(served, row))
                                    .as(name)
                                    .isCloseTo(scored.asDouble(), within(scored.asDouble() == 0 ? 0 : 1e-4));
                        }
                    }
                }
            }
        }
    }

    private static EvaluationReport evaluation(String id) {
        return EvaluationReport.fromJson(id, new RunFiles(directory.resolve(id)).bytes(EvaluationReport.FILE));
    }

    /** The spread placement sends every answer through Kryo, as separate executors do. */
    @ParameterizedTest
    @ValueSource(strings = {"labels", "threshold", "margin"})
    void calibrationAndEvaluationDoNotDependOnThePlacement(String id) throws IOException {
        List<String> runs = new ArrayList<>();
        for (String placement : List.of("packed", "spread")) {
            String run = id + "-" + placement;
            InProcess trained = train(run, settings(id) + ", epochs = 4, placement = " + placement);
            assertThat(trained.exitCode()).as("%s", trained).isZero();
            runs.add(run);
        }
        assertThat(evaluation(runs.get(1))).isEqualTo(evaluation(runs.get(0)));
    }

    @Test
    void aClassWithoutTrainingRowsDoesNotOutweighTheOthers() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(directory.resolve("rows.csv")));
        lines.add("0,validation,1,1,1,0,0,new,0,0,0");
        Path more = Files.write(directory.resolve("new.csv"), lines);

        train("new", "epochs = 2, data { label-column = kind, class-weights = balanced, path = \"" + more + "\" }");

        Path file = directory.resolve("new").resolve(Preprocessing.FILE);
        var task = (Classification)
                Preprocessing.fromJson(Files.readString(file), file.toString()).task();
        assertThat(task.classWeight(task.classes().indexOf("new"))).isEqualTo(1);
    }

    @Test
    void theNewestRowsOfWeightZeroDoNotTakeThePlaceOfTheTestRows() throws IOException {
        List<String> lines = new ArrayList<>(List.of("t,x,w,y"));
        for (int t = 0; t < 300; t++) {
            lines.add(t + "," + t % 7 + "," + (t < 200 ? 1 : 0) + "," + t % 3);
        }
        Path rows = Files.write(directory.resolve("newest.csv"), lines);

        InProcess trained = train(
                "newest",
                "epochs = 2, model.loss = squared, data { label-column = y, split-column = null, time-column = t, path = \""
                        + rows + "\" }");

        assertThat(String.join("\n", trained.out())).as("%s", trained).contains(" and 40 test rows");
    }

    @Test
    void rowsOfWeightZeroChangeNothing() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(directory.resolve("rows.csv")));
        lines.add("1e6,train,0,1,1,-9999,0,other,0,0,0");
        lines.add("-1e6,validation,0,1,1,-9999,0,other,0,0,0");
        Path more = Files.write(directory.resolve("more.csv"), lines);

        train("without", settings("gamma"));
        InProcess with = train("with", settings("gamma") + ", data.path = \"" + more + "\"");

        assertThat(with.exitCode()).as("%s", with).isZero();
        assertThat(new RunFiles(directory.resolve("with")).quorum())
                .isEqualTo(new RunFiles(directory.resolve("without")).quorum());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "model.loss = gamma, data.label-column = count | Invalid label count: 0 or less in",
                "model.loss = logistic, data.label-column = count | Invalid label count: below 0 or above 1 in",
                "model.loss = poisson, data { label-column = count, exposure-column = base } | Invalid exposure base: missing or not above 0 in",
                "model.loss = squared, data { label-column = count, exposure-column = years } | Invalid model.loss: squared (expected a loss with a logarithmic link",
                "model.loss = squared, data { label-column = count, offset-column = x } | Invalid data.features: x (expected columns other than the offset x",
                "model.loss = squared, data.label-columns = [y, kind] | Invalid type of label kind: string (expected a number or a boolean",
                "data.label-columns = [y, far] | Invalid model.loss: cross-entropy (expected a loss of numbers with several labels",
                "model.loss = quantile, model.quantiles = [0.9, 0.1] | Invalid model.quantiles: [0.9, 0.1] (expected at least one level, in rising order",
                "data { label-column = kind, positive-class = maybe } | Invalid data.positive-class: maybe (expected no or yes)",
                "data.label-column = count, selection.threshold = 0.3 | (expected 2 with selection.threshold)",
                "data.label-column = kind, selection.metric = rmse | Invalid selection.metric: rmse (expected a metric of this label and loss"
            })
    void whatDoesNotFitTheObjectiveIsOneLine(String settings, String line) throws IOException {
        InProcess refused = train("refused", settings);

        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(2);
        assertThat(refused.err()).singleElement().asString().contains(line);
        assertThat(directory.resolve("refused")).doesNotExist();
    }

    @Test
    void aLargeOffsetKeepsItsDigitsInTheRunsOwnTestRows() throws IOException {
        List<String> lines = new ArrayList<>(List.of("x,w,start,y"));
        for (long row = 0; row < 500; row++) {
            long start = 1_000_000_000 + 1_000_003 * row;
            lines.add(row % 7 + ",1," + start + "," + (start + row % 7));
        }
        Path rows = Files.write(directory.resolve("trips.csv"), lines);
        train(
                "trips",
                "model.loss = huber, data { label-column = y, offset-column = start, split-column = null, path = \""
                        + rows + "\" }");
        Path report = directory.resolve("trips.json");

        InProcess scored = InProcess.run(
                "score",
                directory.resolve("trips").toString(),
                "--to=" + directory.resolve("arrivals"),
                "--report=" + report);

        assertThat(scored.exitCode()).as("%s", scored).isZero();
        assertThat(json(Files.readString(report)).at("/metrics/rmse").asDouble(9))
                .isLessThan(0.2);
    }

    @Test
    void theMetricThatChoseTheModelIsNamed() throws IOException {
        InProcess trained = train("named", "epochs = 4, data.label-column = kind, selection.metric = accuracy");

        assertThat(String.join("\n", trained.out()))
                .contains("(best validation accuracy)")
                .doesNotContain("lowest validation loss");
    }

    @Test
    void onlyTheTrainingRowsDecideOnTheFloor() throws IOException {

        assertThat(hasFloor("cold", "validation", "")).isTrue();
        assertThat(hasFloor("warm", "train", "start.from = \"" + directory.resolve("cold") + "\""))
                .isFalse();
    }

    private static boolean hasFloor(String id, String partWithNegative, String settings) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(directory.resolve("rows.csv")));
        lines.add("0," + partWithNegative + ",1,1,1,-1,0,no,0,0,0");
        Path rows = Files.write(directory.resolve(id + ".csv"), lines);
        InProcess trained = train(id, settings("huber") + ", epochs = 2, data.path = \"" + rows + "\"\n" + settings);
        assertThat(trained.exitCode()).as("%s", trained).isZero();
        String saved = Files.readString(directory.resolve(id).resolve(Preprocessing.FILE));
        return Preprocessing.fromJson(saved, id).task().labels().get(0).nonNegative();
    }
}
