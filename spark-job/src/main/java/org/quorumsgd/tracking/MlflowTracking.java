package org.quorumsgd.tracking;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.files.HadoopDirectory;
import org.quorumsgd.report.ConfigurationText;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a run that has ended to an MLflow server when {@code MLFLOW_TRACKING_URI} is set: the keys that its result depends on as
 * parameters, the numbers of rounds.csv as metrics by round, what it takes to find and repeat it as tags, report and model as
 * artifacts where the server keeps these itself. A run that is resumed goes on in the same MLflow run. A server that does not
 * answer is a warning: the results stand without it.
 */
public final class MlflowTracking {
    private static final Logger LOG = LoggerFactory.getLogger(MlflowTracking.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** In the run's directory: which MLflow run it is. */
    private static final String FILE = "mlflow.json";

    private static final String SUMMARY = "summary.json";

    /** Of one call, as MLflow's REST API has it. */
    private static final int MOST_PARAMS = 100;

    private static final int MOST_METRICS = 1_000;
    private static final int LONGEST_VALUE = 500;
    /** Rounds whose numbers are logged; of more every n-th, and all that were judged. */
    private static final int MOST_ROUNDS = 1_000;

    private static final List<Column> METRICS = List.of(
            RoundsTable.TRAIN_LOSS,
            RoundsTable.VALIDATION_LOSS,
            RoundsTable.VALIDATION_ERROR,
            RoundsTable.TEST_LOSS,
            RoundsTable.TEST_ERROR,
            RoundsTable.SPREAD,
            RoundsTable.GRADIENT_NORM,
            RoundsTable.LEARNING_RATE,
            RoundsTable.IMAGES_PER_SECOND);

    private static final String OWN_ARTIFACTS = "mlflow-artifacts:/";
    private static final List<String> ARTIFACTS = List.of("report.html", "model.zip", "model.onnx", "MLmodel");
    private static final Set<String> WITHOUT_EFFECT = Keys.all().stream()
            .filter(key -> key.isFree() && !key.equals(Keys.EPOCHS) && !key.equals(Keys.ROUNDS))
            .map(Key::name)
            .collect(Collectors.toUnmodifiableSet());

    private static final Pattern SEED = Pattern.compile("(^|,)seed=[^,]*");
    private static final Pattern NIGHT = Pattern.compile(".*-(\\d{4}-\\d\\d-\\d\\d)");

    private final MlflowServer server;
    private final Optional<String> experiment;
    private final Optional<String> registered;

    /**
     * What {@value #FILE} keeps.
     *
     * @param artifacts folder of its files, null where the server does not take any
     * @param complete whether its parameters are there; they cannot be changed
     */
    private record Known(
            @JsonProperty("run_id") String run,
            @JsonProperty("artifacts") @Nullable String artifacts,
            @JsonProperty("complete") @Nullable Boolean complete) {}

    MlflowTracking(Map<String, String> environment, Duration pause) {
        this.server = new MlflowServer(environment, pause);
        this.experiment = Optional.ofNullable(environment.get("MLFLOW_EXPERIMENT_NAME"));
        this.registered = Optional.ofNullable(environment.get("MLFLOW_REGISTERED_MODEL"));
    }

    /** Nothing where the environment names no server. */
    public static Optional<MlflowTracking> of(Map<String, String> environment) {
        return environment.getOrDefault("MLFLOW_TRACKING_URI", "").isBlank()
                ? Optional.empty()
                : Optional.of(new MlflowTracking(environment, Duration.ofSeconds(1)));
    }

    /** Logs the run of a directory. */
    public void tryLog(HadoopDirectory directory) {
        try {
            log(directory);
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} is not logged to MLflow: {}", directory, Secrets.masked(e.toString()));
        }
    }

    private void log(HadoopDirectory directory) throws IOException {
        Manifest manifest = Manifest.fromJson("manifest.json", bytes(directory, "manifest.json"));
        Known known = directory.has(FILE)
                ? JSON.readValue(bytes(directory, FILE), Known.class)
                : keep(directory, begin(directory, manifest));
        String run = known.run();
        if (Boolean.FALSE.equals(known.complete())) { // earlier versions did not say
            List<Map<String, Object>> params = params(manifest);
            for (int from = 0; from < params.size(); from += MOST_PARAMS) {
                logBatch(run, "params", params.subList(from, Math.min(params.size(), from + MOST_PARAMS)));
            }
            keep(directory, new Known(run, known.artifacts(), true));
        }
        List<Map<String, Object>> metrics = metrics(directory, manifest);
        for (int from = 0; from < metrics.size(); from += MOST_METRICS) {
            logBatch(run, "metrics", metrics.subList(from, Math.min(metrics.size(), from + MOST_METRICS)));
        }
        String status = switch (manifest.status()) {
            case DONE -> "FINISHED";
            case INTERRUPTED, STOPPED -> "KILLED";
            case RUNNING -> "RUNNING";
            case DIVERGED, FAILED -> "FAILED";
        };
        // MLflow's own client still gives the id its first name as well.
        Map<String, Object> update = new LinkedHashMap<>(Map.of("run_id", run, "run_uuid", run, "status", status));
        if (manifest.end() != null) {
            update.put("end_time", manifest.end().toEpochMilli());
        }
        server.post("runs/update", update);
        if (known.artifacts() != null) {
            for (String file : ARTIFACTS) {
                if (directory.has(file)) {
                    server.upload(known.artifacts(), file, bytes(directory, file));
                }
            }
            // Of a batch's many runs somebody chooses.
            if (registered.isPresent()
                    && manifest.status() == RunStatus.DONE
                    && directory.has("MLmodel")
                    && !directory.isInBatch()) {
                server.register(registered.get(), OWN_ARTIFACTS + known.artifacts(), run);
            }
        }
    }

    private Known begin(HadoopDirectory directory, Manifest manifest) throws IOException {
        JsonNode run = server.run(newRun(directory, manifest));
        String artifacts = run.path("artifact_uri").asText();
        return new Known(
                run.path("run_id").asText(),
                artifacts.startsWith(OWN_ARTIFACTS) ? artifacts.substring(OWN_ARTIFACTS.length()) : null,
                false);
    }

    private static Known keep(HadoopDirectory directory, Known known) throws IOException {
        byte[] json = JSON.writeValueAsBytes(known);
        directory.write(FILE, out -> out.write(json));
        return known;
    }

    private Map<String, Object> newRun(HadoopDirectory directory, Manifest manifest) throws IOException {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("experiment_id", server.experiment(experiment.orElse(manifest.name())));
        body.put("run_name", manifest.runId());
        body.put("start_time", manifest.start().toEpochMilli());
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("mlflow.user", System.getProperty("user.name", "unknown"));
        tags.put("mlflow.source.name", "quorum");
        tags.put("mlflow.source.type", "JOB");
        tags.put("mlflow.source.git.commit", Objects.requireNonNullElse(manifest.commit(), "unknown"));
        tags.put("quorum.directory", directory.path());
        tags.put("quorum.configuration_sha256", manifest.configurationSha256());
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
        body.put(
                "tags",
                tags.entrySet().stream()
                        .map(tag -> entry(tag.getKey(), tag.getValue()))
                        .toList());
        return body;
    }

    private static List<Map<String, Object>> params(Manifest manifest) {
        List<Map<String, Object>> params = new ArrayList<>();
        ConfigurationText.flat(manifest.configuration()).forEach((key, value) -> {
            if (!WITHOUT_EFFECT.contains(key) && !value.equals("null")) {
                params.add(entry(key, value.substring(0, Math.min(LONGEST_VALUE, value.length()))));
            }
        });
        return params;
    }

    private static List<Map<String, Object>> metrics(HadoopDirectory directory, Manifest manifest) throws IOException {
        String file = RoundsTable.SCHEMA.name() + ".csv";
        if (!directory.has(file)) {
            return List.of();
        }
        List<Row> rows = TableReader.readAll(file, directory.open(file), RoundsTable.SCHEMA);
        int every = 1 + (rows.size() - 1) / MOST_ROUNDS;
        List<Map<String, Object>> metrics = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            if (i % every == 0 || i == rows.size() - 1 || row.isMeasured(RoundsTable.VALIDATION_LOSS)) {
                add(metrics, row, manifest.start());
            }
        }
        if (!rows.isEmpty() && directory.has(SUMMARY)) {
            addDelivered(
                    metrics,
                    Summary.fromJson(SUMMARY, bytes(directory, SUMMARY)),
                    rows.get(rows.size() - 1),
                    manifest.start());
        }
        return metrics;
    }

    /** MLflow shows a metric's last step, so those of a selected model follow the last round. */
    private static void addDelivered(List<Map<String, Object>> metrics, Summary summary, Row last, Instant start) {
        DeliveredModel delivered = summary.delivered();
        if (delivered != null && delivered.best() && summary.status() == RunStatus.DONE) {
            Row row = RoundsTable.SCHEMA
                    .row()
                    .set(RoundsTable.ROUND, last.whole(RoundsTable.ROUND) + 1)
                    .set(RoundsTable.WALL_SECONDS, summary.seconds());
            summary.finalValues().forEach(row::set);
            add(metrics, row, start);
        }
    }

    /** JSON has no number for what is not finite. */
    private static void add(List<Map<String, Object>> metrics, Row row, Instant start) {
        long at = start.toEpochMilli() + (long) (1000 * row.number(RoundsTable.WALL_SECONDS));
        for (Column column : METRICS) {
            if (row.isMeasured(column) && Double.isFinite(row.number(column))) {
                metrics.add(Map.of(
                        "key",
                        column.name(),
                        "value",
                        row.number(column),
                        "timestamp",
                        at,
                        "step",
                        row.whole(RoundsTable.ROUND)));
            }
        }
    }

    private void logBatch(String run, String kind, List<Map<String, Object>> entries) throws IOException {
        server.post("runs/log-batch", Map.of("run_id", run, kind, entries));
    }

    private static Map<String, Object> entry(String key, String value) {
        return Map.of("key", key, "value", value);
    }

    private static byte[] bytes(HadoopDirectory directory, String file) throws IOException {
        try (InputStream in = directory.open(file)) {
            return in.readAllBytes();
        }
    }
}
