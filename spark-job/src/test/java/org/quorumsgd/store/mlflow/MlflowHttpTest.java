package org.quorumsgd.store.mlflow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.conf.Configuration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.HadoopDirectory;

/** Where the requests go, what they carry and when they are repeated. The expected values are those of the Python client of MLflow 3.19. */
final class MlflowHttpTest {
    private static final int DROPPED = 0;
    private static final String STORE = "/api/2.0/mlflow-artifacts/artifacts";

    private record Request(String host, String path, Headers headers, String body) {}

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Map<String, String> environment = new HashMap<>();

    /** The statuses of the next requests whose path ends with {@link #troubled}. */
    private final Queue<Integer> troubles = new ConcurrentLinkedQueue<>();

    private volatile String troubled = "log-batch";
    private volatile String retryAfter = "";
    private volatile String artifacts = "mlflow-artifacts:/7/r/artifacts";
    private String host = "";

    @TempDir
    private Path home;

    @BeforeEach
    void makeServerAndRun() throws IOException {
        host = serve(0);
        environment.put("HOME", home.toString());
        environment.put("MLFLOW_TRACKING_URI", "http://" + host);
        environment.put("MLFLOW_REGISTERED_MODEL", "churn");
        environment.put("MLFLOW_HTTP_REQUEST_BACKOFF_FACTOR", "0");
        Path run = Files.createDirectory(home.resolve("run"));
        Files.writeString(run.resolve("MLmodel"), "flavors: {}");
        Manifest manifest = new Manifest(
                "digits-1",
                "digits",
                RunStatus.DONE,
                null,
                Instant.EPOCH,
                List.of(),
                Instant.EPOCH,
                4,
                2410,
                0L,
                1,
                "abc",
                Map.of(),
                Map.of(),
                Map.of(),
                "5".repeat(64),
                new TreeMap<>(Map.of("agents", 4)));
        Files.write(run.resolve("manifest.json"), manifest.toJson());
    }

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
    }

    @ParameterizedTest
    @CsvSource({"team-a, team-a", "' team-a ', team-a", "'',"})
    void everyRequestNamesTheWorkspace(String given, @Nullable String sent) throws IOException {
        environment.put("MLFLOW_WORKSPACE", given);

        assertThat(log()).isEmpty();

        assertThat(headers("X-MLFLOW-WORKSPACE")).containsOnly(sent);
    }

    @ParameterizedTest
    @CsvSource({
        "ann, made-up, t0ken, ann:made-up",
        "ann, made-up, '',    ann:made-up",
        "ann, '',      t0ken, Bearer t0ken",
        "'',  made-up, t0ken, Bearer t0ken",
        "ann, '',      '',",
        "'',  '',      '',"
    })
    void aNameWithAPasswordComesBeforeTheTokenAndEmptyVariablesAreUnset(
            String name, String password, String token, @Nullable String sent) throws IOException {
        environment.put("MLFLOW_TRACKING_USERNAME", name);
        environment.put("MLFLOW_TRACKING_PASSWORD", password);
        environment.put("MLFLOW_TRACKING_TOKEN", token);

        log();

        assertThat(headers("Authorization")).containsOnly(sent != null && sent.contains(":") ? basic(sent) : sent);
    }

    @ParameterizedTest
    @CsvSource({"'', bob", "ann, ann"})
    void theFileOfCredentialsGivesWhatTheVariablesLack(String variable, String name) throws IOException {
        Files.writeString(Files.createDirectory(home.resolve(".mlflow")).resolve("credentials"), """
                [mlflow]
                # mlflow_tracking_username = old
                MLFLOW_TRACKING_USERNAME: bob
                mlflow_tracking_password = 100%% made=up:\\#

                [other]
                mlflow_tracking_password = wrong
                """);
        environment.put("MLFLOW_TRACKING_USERNAME", variable);
        environment.put("MLFLOW_TRACKING_TOKEN", "t0ken");

        log();

        assertThat(headers("Authorization")).containsOnly(basic(name + ":100% made=up:\\#"));
    }

    @Test
    void aPasswordInTheAddressComesFirstAndGoesToThatHostAlone() throws IOException {
        String other = serve(0);
        artifacts = "mlflow-artifacts://" + other + "/7/r/artifacts";
        environment.put("MLFLOW_TRACKING_URI", "http://ann:made+up%40@" + host);
        environment.put("MLFLOW_TRACKING_TOKEN", "t0ken");

        log();

        assertThat(requests)
                .extracting(request -> request.host() + " " + request.headers().getFirst("Authorization"))
                .containsOnly(host + " " + basic("ann:made+up@"), other + " Bearer t0ken");
    }

    @ParameterizedTest
    @CsvSource({
        "'',       mlflow-artifacts:/7/r/artifacts,         OWN" + STORE + "/7/r/artifacts",
        "'',       mlflow-artifacts:///7/r/artifacts/,      OWN" + STORE + "/7/r/artifacts",
        "'',       mlflow-artifacts://OTHER/7/r/artifacts,  OTHER" + STORE + "/7/r/artifacts",
        "/mlflow/, mlflow-artifacts:/7/r/artifacts,         OWN/mlflow" + STORE + "/7/r/artifacts",
        "/mlflow,  mlflow-artifacts://OTHER/7/r/artifacts,  OTHER/mlflow" + STORE + "/7/r/artifacts",
        "'',       mlflow-artifacts:/my team/\u00e4/a%20b,  OWN" + STORE + "/my team/\u00e4/a b",
        "/mlflow,  http://OTHER" + STORE + "/7/r/artifacts, OTHER" + STORE + "/7/r/artifacts"
    })
    void artifactsGoWhereMlflowLooksForThem(String prefix, String uri, String folder) throws IOException {
        String other = serve(0);
        artifacts = uri.replace("OTHER", other);
        environment.put("MLFLOW_TRACKING_URI", "http://" + host + prefix);

        assertThat(log()).isEmpty();

        String expected = folder.replace("OWN", host).replace("OTHER", other);
        assertThat(to("MLmodel"))
                .extracting(request -> request.host() + request.path())
                .containsExactly(expected + "/MLmodel", expected + "/model/MLmodel");
        assertThat(to("model-versions/create"))
                .isNotEmpty()
                .allMatch(request -> request.body().contains("\"source\":\"" + artifacts + "\""));
    }

    @ParameterizedTest
    @ValueSource(ints = {DROPPED, 408, 429, 500, 502, 503, 504})
    void aRequestThatMayBeRepeatedIsRepeatedSevenTimes(int trouble) throws IOException {
        troubles.addAll(Collections.nCopies(7, trouble));

        assertThat(log()).isEmpty();

        assertThat(to("log-batch")).hasSize(8);
    }

    @Test
    void aBrokenUploadIsRepeatedWhole() throws IOException {
        troubled = "model/MLmodel";
        troubles.add(DROPPED);

        assertThat(log()).isEmpty();

        assertThat(to(troubled)).extracting(Request::body).containsExactly("flavors: {}", "flavors: {}");
    }

    @ParameterizedTest
    @CsvSource({"runs/create, 0, 1", "runs/create, 503, 1", "runs/create, 429, 2", "model-versions/create, 500, 1"})
    void nothingIsCreatedAgainIfTheServerMayHaveDoneIt(String call, int trouble, int sent) throws IOException {
        troubled = call;
        troubles.add(trouble);
        retryAfter = "0";

        MlflowTracking.of(environment).orElseThrow().tryLog(run());

        assertThat(to(call)).hasSize(sent);
    }

    @ParameterizedTest
    @CsvSource({"0, 503, 1", "2, 503, 3", "'', 503, 8", "2, 400, 1"})
    void theVariableLimitsTheRetries(String retries, int trouble, int sent) throws IOException {
        environment.put("MLFLOW_HTTP_REQUEST_MAX_RETRIES", retries);
        troubles.addAll(Collections.nCopies(20, trouble));

        assertThat(log()).get().asString().contains("log-batch answered " + trouble);

        assertThat(to("log-batch")).hasSize(sent);
    }

    @Test
    void aServerThatHasUsedUpItsRetriesGetsNoneUntilItWorksAgain() throws IOException {
        troubled = "";
        troubles.addAll(Collections.nCopies(9, 503));

        assertThat(log()).isPresent();
        assertThat(log()).isPresent();
        assertThat(requests).hasSize(9);

        troubled = "log-batch";
        troubles.add(503);
        assertThat(log()).isEmpty();
    }

    @Test
    void aStoreOfArtifactsThatFailsAloneIsWaitedForOnce() throws IOException {
        troubled = "/mlflow-artifacts/";
        troubles.addAll(Collections.nCopies(20, 500));

        assertThat(log()).isPresent();
        assertThat(log()).isPresent();

        assertThat(requests)
                .filteredOn(request -> request.path().contains(troubled))
                .hasSize(8 + 1);
    }

    @Test
    void aServerThatRestartsIsWaitedFor() throws Exception {
        int port = servers.get(0).getAddress().getPort();
        servers.remove(0).stop(0);
        environment.put("MLFLOW_EXPERIMENT_ID", "7"); // so that the first request creates the run
        environment.put("MLFLOW_HTTP_REQUEST_BACKOFF_FACTOR", "0.3");
        Thread logging =
                new Thread(() -> MlflowTracking.of(environment).orElseThrow().tryLog(run()));

        logging.start();
        logging.join(500);
        serve(port);
        logging.join();

        assertThat(to("runs/update")).hasSize(1);
    }

    @Test
    void theServerSaysHowLongToWaitInSecondsOrByADate() throws IOException {
        troubles.add(429);
        retryAfter = "1";
        assertThat(timeToLog()).isGreaterThan(Duration.ofSeconds(1));

        troubles.add(503);
        Instant soon = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 2);
        retryAfter = DateTimeFormatter.RFC_1123_DATE_TIME.format(soon.atOffset(ZoneOffset.UTC));
        timeToLog();
        assertThat(Instant.now()).isAfter(soon);

        troubles.add(429);
        retryAfter = "60";
        environment.put("MLFLOW_HTTP_RESPECT_RETRY_AFTER_HEADER", "False");
        assertThat(timeToLog()).isLessThan(Duration.ofSeconds(60));
    }

    @ParameterizedTest
    @CsvSource({
        "MLFLOW_HTTP_REQUEST_MAX_RETRIES, -1, -1 (expected a number from 0 to 10)",
        "MLFLOW_HTTP_REQUEST_BACKOFF_FACTOR, NaN, NaN (expected a number from 0 to 120)",
        "MLFLOW_HTTP_REQUEST_TIMEOUT, soon, soon (expected a number from 1 to 86400)",
        "MLFLOW_TRACKING_TOKEN, 'made\nup', ********* (expected printable ASCII characters)",
        "MLFLOW_TRACKING_URI, ann:made-up@mlflow:5000, mlflow:5000 (expected an http or https address)",
        "MLFLOW_TRACKING_URI, postgresql://ann:made up@db/runs, postgresql://db/runs (expected an http or https address)"
    })
    void aWrongVariableIsNamedWithoutItsSecret(String name, String value, String line) throws IOException {
        environment.put(name, value);

        assertThat(log())
                .get()
                .asString()
                .endsWith("Invalid " + name + ": " + line)
                .doesNotContain("made");
        assertThat(requests).isEmpty();
    }

    /** Logs and registers the run, and returns the warning. */
    private Optional<String> log() {
        return MlflowTracking.of(environment).orElseThrow().tryRegister(run(), Optional.of("best"));
    }

    private Duration timeToLog() throws IOException {
        Files.deleteIfExists(home.resolve("run/mlflow.json"));
        Instant begin = Instant.now();
        assertThat(log()).isEmpty();
        return Duration.between(begin, Instant.now());
    }

    private HadoopDirectory run() {
        try {
            return HadoopDirectory.of(new Configuration(), home.resolve("run").toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Request> to(String call) {
        return requests.stream()
                .filter(request -> request.path().endsWith(call))
                .toList();
    }

    private List<String> headers(String name) {
        return requests.stream()
                .map(request -> request.headers().getFirst(name))
                .toList();
    }

    private static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    }

    private String serve(int port) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", this::answer);
        server.start();
        servers.add(server);
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add(new Request(
                    "127.0.0.1:" + exchange.getLocalAddress().getPort(), path, exchange.getRequestHeaders(), body));
            Integer trouble = path.contains(troubled) ? troubles.poll() : null;
            exchange.getResponseHeaders().set("Connection", "close");
            if (trouble == null) {
                byte[] answer = new ObjectMapper()
                        .writeValueAsBytes(Map.of(
                                "experiment", Map.of("experiment_id", "7"),
                                "run", Map.of("info", Map.of("run_id", "r", "artifact_uri", artifacts))));
                exchange.sendResponseHeaders(200, answer.length);
                exchange.getResponseBody().write(answer);
            } else if (trouble != DROPPED) {
                if (!retryAfter.isEmpty()) {
                    exchange.getResponseHeaders().set("Retry-After", retryAfter);
                }
                exchange.sendResponseHeaders(trouble, -1);
            }
        }
    }
}
