package org.quorumsgd.store.mlflow;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.report.ConfigurationText;
import org.quorumsgd.report.Directory;
import org.quorumsgd.run.Checksums;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.CurvesTable;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.MetricsTable;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableReader;

/** What MLflow is told about a run that has ended. The commands send it with {@link MlflowTracking}, and Python gets it from {@link FitRecord}. */
record MlflowRecord(Directory directory, Manifest manifest) {
    static final String MANIFEST = "manifest.json";
    static final String FIRST_MANIFEST = DeliveredModel.FIRST + "/" + MANIFEST;
    private static final String SUMMARY = "summary.json";
    private static final int LONGEST_VALUE = 500;
    /** Rounds whose numbers are logged; of more every n-th, and all that were evaluated or probed. */
    private static final int MOST_ROUNDS = 1_000;

    /** The round is MLflow's step. */
    private static final List<Column> METRICS = RoundsTable.SCHEMA.columns().stream()
            .filter(column -> column.type() != Column.Type.STRING && !column.equals(RoundsTable.ROUND))
            .toList();

    private static final Set<String> WITHOUT_EFFECT = Keys.all().stream()
            .filter(key -> key.isFree() && !key.equals(Keys.EPOCHS) && !key.equals(Keys.ROUNDS))
            .map(Key::name)
            .collect(Collectors.toUnmodifiableSet());

    private static final Pattern SEED = Pattern.compile("(^|,)seed=[^,]*");
    private static final Pattern NIGHT = Pattern.compile(".*-(\\d{4}-\\d\\d-\\d\\d)");

    /** The tag that names the run's directory. An MLflow run that has it holds a training run already. */
    static final String DIRECTORY_TAG = "quorum.directory";

    /** One value of a metric. The timestamp is in milliseconds since 1970, and the step is the round. */
    record Metric(String key, double value, long timestamp, long step) {}

    static MlflowRecord of(Directory directory) throws IOException {
        return new MlflowRecord(directory, Manifest.fromJson(MANIFEST, bytes(directory, MANIFEST)));
    }

    boolean isWanted() {
        return !"false".equals(ConfigurationText.flat(manifest.configuration()).get(Keys.OUTPUT_MLFLOW.name()));
    }

    /** Returns the keys that the result depends on. A text has no quotes. */
    Map<String, String> params() {
        Map<String, String> params = new LinkedHashMap<>();
        ConfigurationText.flat(manifest.configuration()).forEach((key, value) -> {
            if (!WITHOUT_EFFECT.contains(key) && !value.equals("null")) {
                String text = value.startsWith("\"")
                        ? ConfigFactory.parseString("text = " + value).getString("text")
                        : value;
                params.put(key, text.substring(0, Math.min(LONGEST_VALUE, text.length())));
            }
        });
        return params;
    }

    /** Returns Quorum's own tags, with which the run can be found and repeated. */
    Map<String, String> tags() throws IOException {
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put(DIRECTORY_TAG, directory.path());
        tags.put("quorum.configuration_sha256", manifest.configurationSha256());
        if (directory.has(FIRST_MANIFEST)) {
            tags.put("quorum.metrics_of", "the first model, before the final training on all rows");
        }
        if (directory.isInBatch()) {
            String batch = directory.parent().name();
            tags.put("quorum.batch", batch);
            Matcher night = NIGHT.matcher(batch);
            if (night.matches()) {
                tags.put("quorum.night", night.group(1));
            }
            tags.put(
                    "quorum.group",
                    SEED.matcher(manifest.runId()).replaceFirst("").replaceFirst("^,", ""));
        }
        return tags;
    }

    /** Returns the numbers of {@code rounds.csv} by round, followed by the metrics of the delivered model. */
    List<Metric> metrics() throws IOException {
        String file = RoundsTable.SCHEMA.name() + ".csv";
        List<Row> rows =
                directory.has(file) ? TableReader.readAll(file, directory.open(file), RoundsTable.SCHEMA) : List.of();
        int every = 1 + (rows.size() - 1) / MOST_ROUNDS;
        List<Metric> metrics = new ArrayList<>();
        Map<Long, Long> times = new HashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            if (i % every == 0
                    || i == rows.size() - 1
                    || row.isMeasured(RoundsTable.VALIDATION_LOSS)
                    || row.isMeasured(RoundsTable.DISTORTION)) {
                long time = time(row.number(RoundsTable.WALL_SECONDS));
                times.put(row.whole(RoundsTable.ROUND), time);
                METRICS.stream()
                        .filter(row::isMeasured)
                        .forEach(column -> metrics.add(
                                new Metric(column.name(), row.number(column), time, row.whole(RoundsTable.ROUND))));
            }
        }
        String own = MetricsTable.SCHEMA.name() + ".csv";
        if (directory.has(own)) {
            for (Row row : TableReader.readAll(own, directory.open(own), MetricsTable.SCHEMA)) {
                Long time = times.get(row.whole(MetricsTable.ROUND));
                if (time != null) {
                    metrics.add(new Metric(
                            allowed(Objects.requireNonNullElse(row.text(MetricsTable.NAME), "")),
                            row.number(MetricsTable.VALUE),
                            time,
                            row.whole(MetricsTable.ROUND)));
                }
            }
        }
        if (!rows.isEmpty() && manifest.status() == RunStatus.DONE && directory.has(SUMMARY)) {
            Summary summary = Summary.fromJson(SUMMARY, bytes(directory, SUMMARY));
            // MLflow shows a metric's last step, so those of the delivered model follow the last round.
            long step = rows.get(rows.size() - 1).whole(RoundsTable.ROUND) + 1;
            delivered(summary)
                    .forEach((key, value) -> metrics.add(new Metric(key, value, time(summary.seconds()), step)));
        }
        metrics.addAll(ofSimulations());
        metrics.removeIf(metric -> !Double.isFinite(metric.value())); // JSON has no such numbers
        return metrics;
    }

    /** Returns the curves of each gain by step, such as {@code loss/gain_10.0}, and the final loss at the best gain. */
    private List<Metric> ofSimulations() throws IOException {
        String file = CurvesTable.SCHEMA.name() + ".csv";
        if (!directory.has(file) || !directory.has(SUMMARY)) {
            return List.of();
        }
        Summary summary = Summary.fromJson(SUMMARY, bytes(directory, SUMMARY));
        long time = time(summary.seconds());
        List<Metric> metrics = new ArrayList<>();
        Map<Double, List<Row>> byGain = TableReader.readAll(file, directory.open(file), CurvesTable.SCHEMA).stream()
                .collect(Collectors.groupingBy(
                        row -> row.number(CurvesTable.GAIN), LinkedHashMap::new, Collectors.toList()));
        byGain.forEach((gain, rows) -> {
            int every = 1 + (rows.size() - 1) / MOST_ROUNDS;
            for (int i = (rows.size() - 1) % every; i < rows.size(); i += every) {
                Row row = rows.get(i);
                CurvesTable.SCHEMA.columns().stream()
                        .filter(column -> !column.equals(CurvesTable.GAIN) && !column.equals(CurvesTable.STEP))
                        .forEach(column -> metrics.add(new Metric(
                                column.name() + "/gain_" + gain,
                                row.number(column),
                                time,
                                row.whole(CurvesTable.STEP))));
            }
        });
        if (summary.trainLoss() != null) {
            metrics.add(new Metric(RoundsTable.TRAIN_LOSS.name(), summary.trainLoss(), time, summary.steps()));
        }
        return metrics;
    }

    private Map<String, Double> delivered(Summary summary) throws IOException {
        Map<String, Double> values = new LinkedHashMap<>();
        BiConsumer<Column, @Nullable Double> put = (column, value) -> {
            if (value != null) {
                values.put(column.name(), value);
            }
        };
        put.accept(RoundsTable.TRAIN_LOSS, summary.trainLoss());
        put.accept(RoundsTable.VALIDATION_LOSS, summary.validationLoss());
        put.accept(RoundsTable.VALIDATION_ERROR, summary.validationError());
        put.accept(RoundsTable.TEST_LOSS, summary.testLoss());
        put.accept(RoundsTable.TEST_ERROR, summary.testError());
        put.accept(RoundsTable.IMAGES_PER_SECOND, summary.imagesPerSecond());
        if (directory.has(EvaluationReport.FILE)) {
            EvaluationReport report =
                    EvaluationReport.fromJson(EvaluationReport.FILE, bytes(directory, EvaluationReport.FILE));
            report.metrics().forEach(metric -> values.put(report.split() + "_" + key(metric.name()), metric.model()));
        }
        summary.testMeasures().forEach((name, value) -> values.put("test_" + name, value));
        if (directory.has("metrics.json")) { // those of a PyTorch model's own function
            JsonNode own = JsonMapper.builder()
                    .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
                    .build()
                    .readTree(bytes(directory, "metrics.json"));
            own.fieldNames()
                    .forEachRemaining(
                            name -> values.put(allowed(name), own.get(name).asDouble()));
        }
        return values;
    }

    /** MLflow rejects a whole batch if one name has another character, or is no normal path. */
    private static String allowed(String name) {
        String allowed = name.replace("@", "_at_")
                .replaceAll("[^\\p{L}\\p{N}_.\\- /]", "_")
                .replaceAll("/(?=[./]|$)", "_");
        return allowed.substring(0, Math.min(250, allowed.length()));
    }

    /** Names a metric as {@code summary.json} does, such as {@code auc}, {@code r2} and {@code log_loss}. */
    static String key(String name) {
        return allowed(name.toLowerCase(Locale.ROOT)
                .replace("%", "")
                .replace("roc ", "")
                .replace('\u00b2', '2')
                .replace(' ', '_'));
    }

    private long time(double seconds) {
        return manifest.start().toEpochMilli() + (long) (1000 * seconds);
    }

    /**
     * Returns the run's files by their paths among the artifacts. The model is in {@code model}, where MLflow's users look for it, and at
     * the root, where scripts for version 0.1 do.
     */
    Map<String, String> artifacts() throws IOException {
        if (manifest.status() != RunStatus.DONE) { // A copy has no manifest, and so would pass for a finished model.
            return directory.has("report.html") ? Map.of("report.html", "report.html") : Map.of();
        }
        List<String> model =
                new ArrayList<>(List.of("model.json", "preparation.json", Checksums.FILE, "quorum_usable_1.py"));
        if (directory.has("python.json")) {
            model.addAll(List.of("python.json", "model.safetensors", "model.pkl", "model.py", "reading.json"));
            model.addAll(List.of("quorum_torch_serving.py", "quorumsgd.zip", "vocabularies.safetensors"));
        } else {
            model.addAll(
                    directory.has("serving.onnx")
                            ? List.of(
                                    "serving.onnx",
                                    "quorum_serving.py",
                                    "quorum_serving_2.py",
                                    "quorum_serving_3.py",
                                    "quorum_serving_4.py",
                                    "quorum_serving_5.py")
                            : List.of("model.onnx"));
        }
        model.addAll(List.of("conda.yaml", "python_env.yaml", "requirements.txt"));
        model.add("MLmodel");
        Map<String, String> artifacts = new LinkedHashMap<>();
        for (String file : List.of("report.html", "model.zip", "model.onnx")) {
            artifacts.put(file, file);
        }
        for (String file : model) {
            artifacts.put(file, file);
            if (directory.has("MLmodel")) {
                artifacts.put("model/" + file, file);
            }
        }
        for (String file : Set.copyOf(artifacts.values())) {
            if (!directory.has(file)) {
                artifacts.values().removeAll(Set.of(file));
            }
        }
        return artifacts;
    }

    static byte[] bytes(Directory directory, String file) throws IOException {
        try (InputStream in = directory.open(file)) {
            return in.readAllBytes();
        }
    }
}
