package org.quorumsgd.store.mlflow;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.run.Json;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.HadoopDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a run that has ended to the MLflow server that {@code MLFLOW_TRACKING_URI} names; {@link MlflowRecord} says what. A resumed run
 * continues in the same MLflow run. If the server does not answer, a warning is logged and the run's results are unaffected.
 */
public final class MlflowTracking {
    private static final Logger LOG = LoggerFactory.getLogger(MlflowTracking.class);

    /** The file in the run's directory that holds {@link Known}. */
    private static final String FILE = "mlflow.json";

    /** MLflow's REST API takes at most so many parameters in one call. */
    private static final int MOST_PARAMS = 100;

    private static final int MOST_METRICS = 1_000;

    private final MlflowServer server;
    private final MlflowVariables variables;

    /**
     * Which MLflow run a training run is, and what it has been told.
     *
     * @param complete whether its parameters are logged; null, in files of earlier versions, means that they are
     * @param borrowed whether another program has started the MLflow run, and so will end it
     * @param step the last step whose metrics are logged
     * @param done whether the finished run is logged, with its files
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    private record Known(
            @JsonProperty("run_id") String run,
            @JsonProperty("complete") @Nullable Boolean complete,
            @JsonProperty("borrowed") boolean borrowed,
            @JsonProperty("step") long step,
            @JsonProperty("done") boolean done) {
        static Known of(JsonNode info, boolean borrowed) {
            return new Known(info.path("run_id").asText(), false, borrowed, 0, false);
        }

        Known loggedUntil(long last, boolean finished) {
            return new Known(run, true, borrowed, last, finished);
        }
    }

    private MlflowTracking(String uri, MlflowVariables variables) {
        this.server = new MlflowServer(uri, variables);
        this.variables = variables;
    }

    /** Returns nothing if the environment names no server. */
    public static Optional<MlflowTracking> of(Map<String, String> environment) {
        MlflowVariables variables = new MlflowVariables(environment);
        return variables.text("MLFLOW_TRACKING_URI").map(uri -> new MlflowTracking(uri, variables));
    }

    /** Logs the run in a directory, unless its {@code output.mlflow} is false. */
    public void tryLog(HadoopDirectory directory) {
        try {
            MlflowRecord record = MlflowRecord.of(directory);
            if (record.isWanted()) {
                log(directory, record);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} is not logged to MLflow: {}", directory, Secrets.masked(e.toString()));
        }
    }

    /** Returns whether the environment names a registered model. */
    public boolean registers() {
        return variables.text("MLFLOW_REGISTERED_MODEL").isPresent();
    }

    /** Makes a delivered run of a batch a version of the registered model, unless it is one, and moves an alias to it. Returns a warning if that fails. */
    public Optional<String> tryRegister(HadoopDirectory directory, Optional<String> alias) {
        try {
            MlflowRecord record = MlflowRecord.of(directory);
            if (record.isWanted()) {
                log(directory, record);
                register(directory, variables.text("MLFLOW_REGISTERED_MODEL").orElseThrow(), alias);
            }
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(
                    PlainLine.of(Secrets.masked("MLflow's registry was not updated with " + directory + ": " + e)));
        }
    }

    /** Returns whether a run has been logged to any server. */
    public static boolean hasLogged(HadoopDirectory directory) throws IOException {
        return directory.has(FILE);
    }

    /** Moves those of some aliases that name a run's version to another run, or without one deletes them. Returns them. */
    public List<String> moveAliases(List<String> aliases, HadoopDirectory from, Optional<HadoopDirectory> to)
            throws IOException {
        String name = variables.text("MLFLOW_REGISTERED_MODEL").orElseThrow();
        Optional<String> version = hasLogged(from)
                ? server.version(
                        name, Json.PLAIN.readValue(from.read(FILE), Known.class).run())
                : Optional.empty();
        List<String> moved = version.isEmpty()
                ? List.of()
                : server.aliases(name, version.get()).stream()
                        .filter(aliases::contains)
                        .toList();
        for (String alias : moved) {
            if (to.isPresent()) {
                log(to.get(), MlflowRecord.of(to.get()));
                register(to.get(), name, Optional.of(alias));
            } else {
                server.delete("registered-models/alias", Map.of("name", name, "alias", alias));
            }
        }
        return moved;
    }

    private void register(HadoopDirectory directory, String name, Optional<String> alias) throws IOException {
        Known known = Json.PLAIN.readValue(directory.read(FILE), Known.class);
        String source = artifactUri(known.run());
        if (server.folder(source).isEmpty() || !directory.has("MLmodel")) {
            throw new IOException("that needs an MLmodel file, and a server with --serve-artifacts");
        }
        Optional<String> existing = server.version(name, known.run());
        String version = existing.isPresent() ? existing.get() : server.register(name, source, known.run());
        if (alias.isPresent()) {
            server.post("registered-models/alias", Map.of("name", name, "alias", alias.get(), "version", version));
        }
    }

    private void log(HadoopDirectory directory, MlflowRecord record) throws IOException {
        Known known = directory.has(FILE)
                ? Json.PLAIN.readValue(MlflowRecord.bytes(directory, FILE), Known.class)
                : keep(directory, begin(record));
        if (Boolean.FALSE.equals(known.complete())) {
            Map<String, String> params = record.params();
            if (known.borrowed()) { // MLflow refuses to change a parameter
                server.findRun(known.run())
                        .path("data")
                        .path("params")
                        .forEach(param -> params.remove(param.path("key").asText()));
            }
            logBatches(known.run(), "params", entries(params), MOST_PARAMS);
            keep(directory, known.loggedUntil(known.step(), false));
        }
        List<MlflowRecord.Metric> metrics = record.metrics().stream()
                .filter(metric -> metric.step() > known.step())
                .toList();
        boolean done = record.manifest().status() == RunStatus.DONE;
        if (known.done() && done && metrics.isEmpty()) {
            return;
        }
        logBatches(known.run(), "metrics", metrics, MOST_METRICS);
        long step = metrics.stream().mapToLong(MlflowRecord.Metric::step).max().orElse(known.step());
        keep(directory, known.loggedUntil(step, false));
        if (!known.borrowed()) {
            end(known.run(), record.manifest());
        }
        upload(directory, record, known.run());
        if (done) {
            keep(directory, known.loggedUntil(step, true));
        }
    }

    /** Takes the run in {@code MLFLOW_RUN_ID}. If that holds another training run, or if this one is part of a batch, it gets a child. */
    private Known begin(MlflowRecord record) throws IOException {
        Optional<String> given = variables.text("MLFLOW_RUN_ID");
        if (given.isEmpty()) {
            return create(record, experiment(record.manifest()), Map.of());
        }
        JsonNode run = server.findRun(given.get());
        if (record.directory().isInBatch()
                || run.path("data").path("tags").findValuesAsText("key").contains(MlflowRecord.DIRECTORY_TAG)) {
            String experiment = run.path("info").path("experiment_id").asText();
            return create(record, experiment, Map.of("mlflow.parentRunId", given.get()));
        }
        logBatches(given.get(), "tags", entries(record.tags()), MOST_PARAMS);
        return Known.of(run.path("info"), true);
    }

    private String experiment(Manifest manifest) throws IOException {
        Optional<String> name = variables.text("MLFLOW_EXPERIMENT_NAME");
        Optional<String> id = variables.text("MLFLOW_EXPERIMENT_ID");
        return name.isEmpty() && id.isPresent() ? id.get() : server.experiment(name.orElse(manifest.name()));
    }

    private Known create(MlflowRecord record, String experiment, Map<String, String> moreTags) throws IOException {
        Manifest manifest = record.manifest();
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("mlflow.user", System.getProperty("user.name", "unknown"));
        tags.put("mlflow.source.name", "quorum");
        tags.put("mlflow.source.type", "JOB");
        tags.put("mlflow.source.git.commit", Objects.requireNonNullElse(manifest.commit(), "unknown"));
        tags.putAll(record.tags());
        tags.putAll(moreTags);
        Map<String, Object> body = Map.of(
                "experiment_id", experiment,
                "run_name", manifest.runId(),
                "start_time", manifest.start().toEpochMilli(),
                "tags", entries(tags));
        return Known.of(server.run(body), false);
    }

    private void end(String run, Manifest manifest) throws IOException {
        String status = switch (manifest.status()) {
            case DONE -> "FINISHED";
            case INTERRUPTED, STOPPED -> "KILLED";
            case RUNNING -> "RUNNING";
            case DIVERGED, FAILED -> "FAILED";
        };
        // MLflow's own client still sends the id under its old name as well.
        Map<String, Object> update = new LinkedHashMap<>(Map.of("run_id", run, "run_uuid", run, "status", status));
        if (manifest.end() != null) {
            update.put("end_time", manifest.end().toEpochMilli());
        }
        server.post("runs/update", update);
    }

    private void upload(HadoopDirectory directory, MlflowRecord record, String run) throws IOException {
        Map<String, String> artifacts = record.artifacts();
        if (artifacts.isEmpty()) {
            return;
        }
        String source = artifactUri(run);
        Optional<MlflowAddress> folder = server.folder(source);
        Optional<String> registered =
                variables.text("MLFLOW_REGISTERED_MODEL").filter(name -> artifacts.containsKey("MLmodel"));
        if (folder.isEmpty()) {
            if (registered.isPresent()) {
                LOG.warn(
                        "{} is not registered as MLFLOW_REGISTERED_MODEL, because the server does not accept artifacts itself; start it with --serve-artifacts",
                        directory.path());
            }
            return;
        }
        for (Map.Entry<String, String> artifact : artifacts.entrySet()) {
            server.upload(folder.get(), artifact.getKey(), Artifact.of(directory, artifact.getValue()));
        }
        if (registered.isPresent() && !directory.isInBatch()) { // A batch chooses which of its runs to register.
            server.register(registered.get(), source, run);
        }
    }

    private String artifactUri(String run) throws IOException {
        return server.findRun(run).at("/info/artifact_uri").asText();
    }

    private static Known keep(HadoopDirectory directory, Known known) throws IOException {
        byte[] json = Json.PLAIN.writeValueAsBytes(known);
        directory.write(FILE, out -> out.write(json));
        return known;
    }

    private void logBatches(String run, String kind, List<?> entries, int most) throws IOException {
        for (int from = 0; from < entries.size(); from += most) {
            List<?> batch = entries.subList(from, Math.min(entries.size(), from + most));
            server.post("runs/log-batch", Map.of("run_id", run, kind, batch));
        }
    }

    private static List<Map<String, String>> entries(Map<String, String> values) {
        return values.entrySet().stream()
                .map(entry -> Map.of("key", entry.getKey(), "value", entry.getValue()))
                .toList();
    }
}
