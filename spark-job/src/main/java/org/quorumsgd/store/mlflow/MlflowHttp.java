package org.quorumsgd.store.mlflow;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/** Sends requests with the workspace, the credentials and the retries of MLflow's own client. */
final class MlflowHttp {
    /** With these, the server says that it has done nothing. */
    private static final Set<Integer> TURNED_AWAY = Set.of(408, 429);

    private static final Set<Integer> STUMBLED = Set.of(500, 502, 503, 504);
    private static final int SLOWEST_BYTES_PER_SECOND = 1_000_000;
    private static final int LONGEST_BACKOFF_SECONDS = 120;
    private static final int LONGEST_RETRY_AFTER_SECONDS = 6 * 3600;

    /** The services whose last request has used up its retries. They get none, or each run of a batch would wait for minutes. */
    private static final Set<String> DOWN = ConcurrentHashMap.newKeySet();

    /** Some servers answer the offer of HTTP/2 by dropping the body. */
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    private final MlflowVariables variables;

    MlflowHttp(MlflowVariables variables) {
        this.variables = variables;
    }

    /** Begins a request, whose time limit grows with the bytes of its body. */
    HttpRequest.Builder request(MlflowAddress address, String below, long bytes) throws IOException {
        long seconds = (long) variables.number("MLFLOW_HTTP_REQUEST_TIMEOUT", 120, 1, 86_400);
        HttpRequest.Builder request = HttpRequest.newBuilder(address.resolve(below))
                .timeout(Duration.ofSeconds(seconds + bytes / SLOWEST_BYTES_PER_SECOND));
        MlflowCredentials.of(variables, address).ifPresent(value -> request.header("Authorization", value));
        variables.text("MLFLOW_WORKSPACE").ifPresent(name -> request.header("X-MLFLOW-WORKSPACE", name.strip()));
        return request;
    }

    /** Returns the last answer. A request that creates something is repeated only if the server cannot have done it. */
    HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        String host = request.uri().getAuthority();
        String service = host + (request.method().equals("PUT") ? " artifacts" : ""); // Their store may fail alone.
        int allowed = (int) variables.number("MLFLOW_HTTP_REQUEST_MAX_RETRIES", 7, 0, 10);
        double factor = variables.number("MLFLOW_HTTP_REQUEST_BACKOFF_FACTOR", 2, 0, LONGEST_BACKOFF_SECONDS);
        boolean creates =
                request.method().equals("POST") && request.uri().getPath().endsWith("/create");
        int retries = DOWN.contains(service) ? 0 : allowed;
        for (int retry = 0; ; retry++) {
            double seconds = retry == 0 ? 0 : Math.min(LONGEST_BACKOFF_SECONDS, Math.scalb(factor, retry));
            try {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                int status = response.statusCode();
                if (!TURNED_AWAY.contains(status) && (creates || !STUMBLED.contains(status))) {
                    DOWN.remove(service);
                    return response;
                }
                if (retry == retries) {
                    DOWN.add(service);
                    return response;
                }
                seconds = retryAfter(response).orElse(seconds);
            } catch (IOException e) {
                if (creates && !(e instanceof ConnectException || e instanceof HttpConnectTimeoutException)) {
                    throw e;
                }
                if (retry == retries) {
                    DOWN.add(service);
                    throw e;
                }
            }
            if (seconds >= 1) {
                LoggerFactory.getLogger(MlflowHttp.class)
                        .warn("MLflow at {} is not available; trying again in {} s", host, Math.round(seconds));
            }
            Thread.sleep((long) Math.ceil(1000 * seconds));
        }
    }

    /** Returns the seconds for which the server asks us to wait. */
    private Optional<Double> retryAfter(HttpResponse<?> response) {
        return response.headers()
                .firstValue("Retry-After")
                .filter(header -> variables
                        .text("MLFLOW_HTTP_RESPECT_RETRY_AFTER_HEADER")
                        .filter(value -> value.matches("(?i)false|0"))
                        .isEmpty())
                .map(header -> header.matches("\\d+") ? Double.parseDouble(header) : secondsUntil(header, response))
                .filter(seconds -> seconds > 0)
                .map(seconds -> Math.min(seconds, LONGEST_RETRY_AFTER_SECONDS));
    }

    /** Counts by the server's own clock. */
    private static double secondsUntil(String date, HttpResponse<?> response) {
        try {
            String now = response.headers().firstValue("Date").orElse(date);
            return ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .toEpochSecond()
                    - ZonedDateTime.parse(now, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .toEpochSecond();
        } catch (DateTimeParseException e) {
            return 0;
        }
    }
}
