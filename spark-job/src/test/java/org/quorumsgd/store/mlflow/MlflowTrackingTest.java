package org.quorumsgd.store.mlflow;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.TableWriter;
import org.quorumsgd.store.HadoopDirectory;

/** Against a server that refuses what MLflow would refuse: unknown calls, missing fields, too much in one call. */
final class MlflowTrackingTest {
    private static final Instant START = Instant.parse("2026-02-03T04:05:06Z");

    private final List<String> calls = new ArrayList<>();
    /** Whole requests of the API, as the recording of MLflow's client has them. */
    private final List<JsonNode> sent = new ArrayList<>();

    private final List<JsonNode> metrics = new ArrayList<>();
    private final List<JsonNode> params = new ArrayList<>();
    private final List<JsonNode> tags = new ArrayList<>();
    private final List<JsonNode> updates = new ArrayList<>();
    private final List<JsonNode> versions = new ArrayList<>();
    private final List<String> authorizations = new ArrayList<>();
    /** Answers for the next requests. */
    private final Deque<Integer> busy = new ArrayDeque<>();

    private boolean madeMeanwhile;
    private boolean refusesBatches;

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // startServer
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void aRunIsLoggedWithItsConfigurationAndItsNumbers() throws IOException {
        run(2_500, RunStatus.DONE);
        log(Map.of("MLFLOW_TRACKING_USERNAME", "ann", "MLFLOW_TRACKING_PASSWORD", "secret"));
        assertThat(calls.subList(0, 4))
                .containsExactly(
                        "GET experiments/get-by-name",
                        "POST experiments/create",
                        "POST runs/create",
                        "POST runs/log-batch");
        assertThat(params).extracting(param -> param.get("key").asText()).contains("coupling.gain", "agents");
        // Every third of 2,500 rounds, the last, and the judged ones, each 100th.
        assertThat(metrics.stream()
                        .filter(metric -> metric.get("key").asText().equals("train_loss"))
                        .map(metric -> metric.get("step").asLong()))
                .contains(1L, 4L, 100L, 200L, 2_500L)
                .hasSizeBetween(834, 860);
        assertThat(metrics)
                .filteredOn(metric -> metric.get("step").asLong() == 100)
                .anySatisfy(metric -> {
                    assertThat(metric.get("key").asText()).isEqualTo("validation_loss");
                    assertThat(metric.get("value").asDouble()).isEqualTo(0.25);
                    assertThat(metric.get("timestamp").asLong()).isEqualTo(START.toEpochMilli() + 1_000);
                });
        assertThat(updates).singleElement().satisfies(update -> {
            assertThat(update.get("status").asText()).isEqualTo("FINISHED");
            assertThat(update.get("run_id").asText()).isEqualTo("run-1");
        });
        assertThat(authorizations).containsOnly("Basic YW5uOnNlY3JldA==");
    }

    @Test
    void everyNumberOfARoundIsLogged() throws IOException {
        run(0, RunStatus.DONE);
        Row row = RoundsTable.SCHEMA.row();
        List<Column> columns = RoundsTable.SCHEMA.columns();
        columns.forEach(column -> {
            if (column.type() == Column.Type.LONG) {
                row.set(column, 1L);
            } else {
                row.set(column, 0.5);
            }
        });
        try (TableWriter table =
                new TableWriter(Files.newOutputStream(directory.resolve("rounds.csv")), RoundsTable.SCHEMA)) {
            table.append(row);
        }

        log(Map.of());

        assertThat(metrics)
                .extracting(metric -> metric.get("key").asText())
                .containsExactlyElementsOf(
                        columns.stream().map(Column::name).skip(1).toList());
    }

    @Test
    void aSimulationLogsTheCurvesOfEachGain() throws IOException {
        run(0, RunStatus.DONE);
        Files.writeString(directory.resolve("curves.csv"), "gain,step,loss\n1.0,25,3.0\n1.0,50,2.0\n10.0,50,1.0\n");
        Files.writeString(
                directory.resolve("summary.json"),
                "{\"status\": \"done\", \"algorithm\": \"qsgd\", \"agents\": 4, \"rounds\": 50, \"steps\": 50, \"seconds\": 1, \"train_loss\": 1}");

        log(Map.of());

        assertThat(metrics)
                .extracting(metric -> metric.get("key").asText() + " " + metric.get("step") + " " + metric.get("value"))
                .containsExactly(
                        "loss/gain_1.0 25 3.0", "loss/gain_1.0 50 2.0", "loss/gain_10.0 50 1.0", "train_loss 50 1.0");
    }

    /**
     * What org.mlflow:mlflow-client 2.17.2 sends when a program logs this run with it: find the experiment, make it, make the run, log
     * parameters and metrics, end the run. Quorum's own tags and the wall time come on top.
     */
    @Test
    void callsAreThoseOfMlflowsOwnClient() throws IOException {
        run(3, RunStatus.DONE);
        log(Map.of());
        JsonNode recorded;
        try (InputStream in = getClass().getResourceAsStream("mlflow-client-2.17.2.json")) {
            recorded = new ObjectMapper().readTree(in);
        }
        assertThat(sent.stream().map(MlflowTrackingTest::plain).toList()).isEqualTo(plain(recorded));
    }

    /** Protocol buffers write long numbers as text, and read them in either form. */
    private static Object plain(JsonNode json) {
        if (json.isObject()) {
            Map<String, Object> fields = new TreeMap<>();
            json.properties().forEach(field -> fields.put(field.getKey(), plain(field.getValue())));
            return fields;
        }
        return json.isArray()
                ? StreamSupport.stream(json.spliterator(), false)
                        .filter(entry -> !entry.path("key").asText().matches("quorum\\..*|wall_seconds"))
                        .map(MlflowTrackingTest::plain)
                        .toList()
                : json.asText().equals(System.getProperty("user.name")) ? "ann" : json.asText();
    }

    @Test
    void aResumedRunGoesOnInTheSameMlflowRun() throws IOException {
        run(3, RunStatus.INTERRUPTED);
        log(Map.of());
        calls.clear();
        run(5, RunStatus.DONE);
        log(Map.of());
        assertThat(calls).containsExactly("POST runs/log-batch", "POST runs/update");
        assertThat(updates).extracting(update -> update.get("status").asText()).containsExactly("KILLED", "FINISHED");
    }

    /** MLflow answers 400 to the second of two who make one experiment at once. */
    @Test
    void anExperimentThatAnotherRunMakesMeanwhileIsFound() throws IOException {
        run(3, RunStatus.DONE);
        madeMeanwhile = true;
        log(Map.of());
        assertThat(calls.subList(0, 4))
                .containsExactly(
                        "GET experiments/get-by-name",
                        "POST experiments/create",
                        "GET experiments/get-by-name",
                        "POST runs/create");
        assertThat(updates).hasSize(1);
    }

    @Test
    void aBusyServerIsAskedAgainAndParametersThatItNeverTookAreSentNextTime() throws IOException {
        run(3, RunStatus.INTERRUPTED);
        busy.addAll(List.of(429, 500, 503));
        log(Map.of());
        assertThat(updates).hasSize(1);
        assertThat(Files.readString(directory.resolve("mlflow.json"))).contains("\"complete\":true");

        Files.delete(directory.resolve("mlflow.json"));
        params.clear();
        refusesBatches = true;
        log(Map.of());
        assertThat(Files.readString(directory.resolve("mlflow.json"))).contains("run-1", "\"complete\":false");
        refusesBatches = false;
        calls.clear();
        log(Map.of());
        assertThat(params).isNotEmpty();
        assertThat(calls).doesNotContain("POST runs/create");
    }

    @Test
    void reportAndModelGoWhereTheServerKeepsArtifacts() throws IOException {
        run(3, RunStatus.DONE);
        Files.writeString(directory.resolve("report.html"), "<!DOCTYPE html>");
        log(Map.of());
        assertThat(calls).contains("PUT /api/2.0/mlflow-artifacts/artifacts/7/run-1/artifacts/report.html");
    }

    @Test
    void aRunThatAnEarlierReleaseHasLoggedGoesOn() throws IOException {
        run(5, RunStatus.DONE);
        Files.writeString(directory.resolve("report.html"), "<!DOCTYPE html>");
        Files.writeString(
                directory.resolve("mlflow.json"),
                "{\"run_id\": \"run-1\", \"artifacts\": \"/host:5000/7\", \"step\": 3}");
        log(Map.of());
        assertThat(calls)
                .containsExactly(
                        "POST runs/log-batch",
                        "POST runs/update",
                        "GET runs/get",
                        "PUT /api/2.0/mlflow-artifacts/artifacts/7/run-1/artifacts/report.html");
    }

    @Test
    void aFinishedModelBecomesAVersionOfTheRegisteredOne() throws IOException {
        Map<String, String> registered = Map.of("MLFLOW_REGISTERED_MODEL", "churn");
        run(3, RunStatus.INTERRUPTED);
        Files.writeString(directory.resolve("MLmodel"), "flavors: {}");
        log(registered);
        assertThat(versions).isEmpty();
        run(5, RunStatus.DONE);
        log(registered);
        assertThat(calls)
                .containsSubsequence(
                        "PUT /api/2.0/mlflow-artifacts/artifacts/7/run-1/artifacts/MLmodel",
                        "GET registered-models/get",
                        "POST registered-models/create",
                        "POST model-versions/create");
        assertThat(versions).singleElement().satisfies(version -> {
            assertThat(version.get("name").asText()).isEqualTo("churn");
            assertThat(version.get("run_id").asText()).isEqualTo("run-1");
            assertThat(version.get("source").asText()).isEqualTo("mlflow-artifacts:/7/run-1/artifacts");
        });
    }

    @Test
    void theModelLoadsFromTheFolderModelAndFromTheRoot() throws IOException {
        run(3, RunStatus.DONE);
        List<String> model = List.of(
                "MLmodel",
                "serving.onnx",
                "quorum_serving.py",
                "quorum_serving_2.py",
                "quorum_serving_4.py",
                "quorum_serving_5.py",
                "conda.yaml",
                "model.json",
                "preparation.json");
        for (String file : model) {
            Files.writeString(directory.resolve(file), file);
        }
        log(Map.of());
        String put = "PUT /api/2.0/mlflow-artifacts/artifacts/7/run-1/artifacts/";
        assertThat(calls)
                .filteredOn(call -> call.startsWith(put))
                .containsExactlyInAnyOrderElementsOf(model.stream()
                        .flatMap(file -> Stream.of(put + file, put + "model/" + file))
                        .toList());
    }

    @Test
    void nothingIsLoggedTwice() throws IOException {
        run(3, RunStatus.INTERRUPTED);
        log(Map.of());
        run(5, RunStatus.DONE);
        Files.writeString(directory.resolve("MLmodel"), "flavors: {}");
        log(Map.of("MLFLOW_REGISTERED_MODEL", "churn"));
        calls.clear();
        log(Map.of("MLFLOW_REGISTERED_MODEL", "churn"));
        assertThat(calls).isEmpty();
        assertThat(metrics)
                .filteredOn(metric -> metric.get("key").asText().equals("train_loss"))
                .extracting(metric -> metric.get("step").asInt())
                .containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void theDeliveredModelsMetricsFollowTheLastRound() throws IOException {
        run(3, RunStatus.DONE);
        Files.writeString(directory.resolve("summary.json"), """
                {"status": "done", "algorithm": "qsgd", "agents": 4, "rounds": 3, "steps": 3, "seconds": 1,
                 "test_measures": {"rmse": 2.5}}""");
        Files.writeString(directory.resolve("evaluation.json"), """
                {"version": 1, "split": "test", "examples": 9, "classes": [], "confusion": [], "roc": [], "calibration": [],
                 "residuals": [], "metrics": [{"name": "R\u00b2", "model": 0.75, "baseline": 0, "higher_is_better": true}]}""");
        log(Map.of());
        assertThat(metrics)
                .filteredOn(metric -> metric.get("step").asInt() == 4)
                .extracting(metric -> metric.get("key").asText() + " " + metric.get("value"))
                .containsExactly("test_r2 0.75", "test_rmse 2.5");
    }

    @Test
    void anExperimentCanBeNamedByItsId() throws IOException {
        run(3, RunStatus.DONE);
        log(Map.of("MLFLOW_EXPERIMENT_ID", "7"));
        assertThat(calls).startsWith("POST runs/create").endsWith("POST runs/update");
    }

    @Test
    void aGivenRunKeepsItsParametersAndStaysOpenAndASecondTrainingBecomesItsChild() throws IOException {
        run(3, RunStatus.DONE);
        log(Map.of("MLFLOW_RUN_ID", "run-1"));
        assertThat(calls).doesNotContain("POST runs/create", "POST runs/update");
        assertThat(params).extracting(param -> param.get("key").asText()).containsExactly("coupling.gain");
        assertThat(metrics).isNotEmpty();

        Files.delete(directory.resolve("mlflow.json"));
        log(Map.of("MLFLOW_RUN_ID", "run-1"));
        assertThat(sent.get(calls.indexOf("POST runs/create")).findValuesAsText("key"))
                .contains("mlflow.parentRunId");
    }

    @Test
    void aRunThatOptsOutIsNotLogged() throws IOException {
        run(3, RunStatus.DONE);
        Path manifest = directory.resolve("manifest.json");
        Files.writeString(
                manifest,
                Files.readString(manifest).replace("\"coupling\"", "\"output\": {\"mlflow\": false}, \"coupling\""));
        log(Map.of());
        assertThat(calls).isEmpty();
    }

    @Test
    void aServerThatIsNotThereIsNoError() throws IOException {
        run(3, RunStatus.DONE);
        server.stop(0);
        log(Map.of());
        assertThat(directory.resolve("mlflow.json")).doesNotExist();
    }

    @Test
    void withoutAServersNameNothingIsLogged() {
        assertThat(MlflowTracking.of(Map.of("MLFLOW_TRACKING_TOKEN", "x"))).isEmpty();
    }

    private void log(Map<String, String> more) throws IOException {
        Map<String, String> environment = new HashMap<>(more);
        environment.put(
                "MLFLOW_TRACKING_URI", "http://127.0.0.1:" + server.getAddress().getPort() + "/");
        environment.put("MLFLOW_HTTP_REQUEST_BACKOFF_FACTOR", "0");
        environment.put("HOME", directory.toString());
        MlflowTracking.of(environment)
                .orElseThrow()
                .tryLog(HadoopDirectory.of(new Configuration(), directory.toString()));
    }

    private void run(int rounds, RunStatus status) throws IOException {
        Files.write(
                directory.resolve("manifest.json"),
                new Manifest(
                                "digits-1",
                                "digits",
                                status,
                                null,
                                START,
                                List.of(),
                                START.plusSeconds(30),
                                4,
                                2410,
                                0L,
                                1,
                                "abc",
                                Map.of(),
                                Map.of(),
                                Map.of(),
                                "5".repeat(64),
                                new TreeMap<>(Map.of("agents", 4, "coupling", Map.of("gain", 0.5))))
                        .toJson());
        try (TableWriter table =
                new TableWriter(Files.newOutputStream(directory.resolve("rounds.csv")), RoundsTable.SCHEMA)) {
            for (int round = 1; round <= rounds; round++) {
                Row row = RoundsTable.SCHEMA
                        .row()
                        .set(RoundsTable.ROUND, round)
                        .set(RoundsTable.WALL_SECONDS, 0.01 * round)
                        .set(RoundsTable.TRAIN_LOSS, 1.0 / round)
                        .set(RoundsTable.SPREAD, round == 1 ? Double.NaN : 0.1);
                if (round % 100 == 0) {
                    row.set(RoundsTable.VALIDATION_LOSS, 0.25);
                }
                table.append(row);
            }
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        String call = exchange.getRequestURI().getPath().replaceFirst("^/api/2\\.0/mlflow/", "");
        calls.add(exchange.getRequestMethod() + " " + call);
        authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
        byte[] received = exchange.getRequestBody().readAllBytes();
        Integer answeredBusy = busy.poll();
        if (answeredBusy != null || call.contains("mlflow-artifacts")) {
            exchange.sendResponseHeaders(answeredBusy == null ? 200 : answeredBusy, -1);
            exchange.close();
            return;
        }
        JsonNode body = new ObjectMapper().readTree(received);
        ObjectNode request = new ObjectMapper().createObjectNode();
        request.put("call", exchange.getRequestMethod() + " " + exchange.getRequestURI());
        sent.add(received.length == 0 ? request : request.set("body", body));
        String answer = switch (call) {
            case "experiments/get-by-name" ->
                madeMeanwhile && calls.size() > 1 ? "{\"experiment\": {\"experiment_id\": \"7\"}}" : "";
            case "experiments/create" -> body.hasNonNull("name") && !madeMeanwhile ? "{\"experiment_id\": \"7\"}" : "";
            case "runs/create" ->
                body.path("experiment_id").asText().equals("7")
                                && body.path("start_time").isIntegralNumber()
                        ? "{\"run\": {\"info\": {\"run_id\": \"run-1\", \"artifact_uri\": \"mlflow-artifacts:/7/run-1/artifacts\"}}}"
                        : "";
            case "runs/get" -> """
                    {"run": {"info": {"run_id": "run-1", "experiment_id": "7", "artifact_uri": "mlflow-artifacts:/7/run-1/artifacts"},
                             "data": {"params": [{"key": "agents", "value": "many"}], "tags": %s}}}""".formatted(tags);
            case "runs/log-batch" -> !refusesBatches && logged(body) ? "{}" : "";
            case "runs/update" -> {
                updates.add(body);
                yield "{}";
            }
            case "registered-models/create" -> body.hasNonNull("name") ? "{}" : "";
            case "model-versions/create" -> {
                versions.add(body);
                yield "{}";
            }
            default -> "";
        };
        int status = call.contains("/get") && answer.isEmpty() ? 404 : answer.isEmpty() ? 400 : 200;
        byte[] bytes = (answer.isEmpty() ? "{\"error_code\": \"refused\"}" : answer).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private boolean logged(JsonNode body) {
        body.path("metrics").forEach(metrics::add);
        body.path("params").forEach(params::add);
        body.path("tags").forEach(tags::add);
        return body.path("run_id").asText().equals("run-1")
                && body.path("metrics").size() <= 1_000
                && body.path("params").size() <= 100
                && StreamSupport.stream(body.path("metrics").spliterator(), false)
                        .allMatch(metric -> metric.path("value").isNumber()
                                && metric.path("step").isIntegralNumber());
    }

    @Test
    void metricsGetNamesThatMlflowAccepts() {
        assertThat(MlflowRecord.key("80% coverage")).isEqualTo("80_coverage");
        assertThat(MlflowRecord.key("RMSE of price($)")).isEqualTo("rmse_of_price___");
    }
}
