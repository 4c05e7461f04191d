package org.quorumsgd.store.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.quorumsgd.run.Json;

/** The calls of MLflow's REST API 2.0 that log a run. */
final class MlflowServer {

    private final String uri;
    private final MlflowHttp http;

    /** Checks and sends nothing yet. */
    MlflowServer(String uri, MlflowVariables variables) {
        this.uri = uri;
        this.http = new MlflowHttp(variables);
    }

    /** The id of the experiment of this name, made where there is none. */
    String experiment(String name) throws IOException {
        Optional<String> found = find(name);
        if (found.isPresent()) {
            return found.get();
        }
        try {
            return post("experiments/create", Map.of("name", name))
                    .path("experiment_id")
                    .asText();
        } catch (IOException e) { // another run may have made it just now
            return find(name).orElseThrow(() -> e);
        }
    }

    private Optional<String> find(String name) throws IOException {
        String query = "experiments/get-by-name?experiment_name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        return send(request(query).GET(), true)
                .map(answer -> answer.path("experiment").path("experiment_id").asText());
    }

    /** Returns the {@code info} and {@code data} of a run that exists. */
    JsonNode findRun(String id) throws IOException {
        String query = "runs/get?run_id=" + URLEncoder.encode(id, StandardCharsets.UTF_8);
        return send(request(query).GET(), false).orElseThrow().path("run");
    }

    /** Makes a run; what the server says of it. */
    JsonNode run(Map<String, Object> body) throws IOException {
        return post("runs/create", body).path("run").path("info");
    }

    /**
     * Adds a version to the registered model of this name, which is made where there is none, and returns it.
     *
     * @param source where the server keeps the directory of the {@code MLmodel}
     */
    String register(String name, String source, String run) throws IOException {
        String query = "registered-models/get?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        if (send(request(query).GET(), true).isEmpty()) {
            post("registered-models/create", Map.of("name", name));
        }
        return post("model-versions/create", Map.of("name", name, "source", source, "run_id", run))
                .at("/model_version/version")
                .asText();
    }

    /** Returns the version of a registered model that a run already is. */
    Optional<String> version(String name, String run) throws IOException {
        String query =
                "model-versions/search?filter=" + URLEncoder.encode("run_id='" + run + "'", StandardCharsets.UTF_8);
        for (JsonNode version : send(request(query).GET(), false).orElseThrow().path("model_versions")) {
            if (version.path("name").asText().equals(name)) {
                return Optional.of(version.path("version").asText());
            }
        }
        return Optional.empty();
    }

    /** Returns the folder of a run's {@code artifact_uri}, or nothing if files cannot be sent there over HTTP. */
    Optional<MlflowAddress> folder(String artifactUri) throws IOException {
        return MlflowAddress.ofServer(uri).artifacts(artifactUri);
    }

    /** Streams a file to a run's folder. */
    void upload(MlflowAddress folder, String name, Artifact file) throws IOException {
        long bytes = file.bytes();
        List<InputStream> opened = new CopyOnWriteArrayList<>(); // one for each attempt
        HttpRequest.BodyPublisher content = HttpRequest.BodyPublishers.ofInputStream(() -> {
            try {
                InputStream in = file.content().get();
                opened.add(in);
                return in;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        try {
            send(
                    http.request(folder, name, bytes)
                            .PUT(
                                    bytes == 0
                                            ? HttpRequest.BodyPublishers.noBody()
                                            : HttpRequest.BodyPublishers.fromPublisher(content, bytes)),
                    false);
        } finally {
            for (InputStream in : opened) {
                in.close();
            }
        }
    }

    /** Returns the aliases of a version of a registered model. */
    List<String> aliases(String name, String version) throws IOException {
        String query =
                "model-versions/get?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "&version=" + version;
        List<String> aliases = new ArrayList<>();
        send(request(query).GET(), false)
                .orElseThrow()
                .at("/model_version/aliases")
                .forEach(alias -> aliases.add(alias.asText()));
        return aliases;
    }

    JsonNode post(String call, Map<String, Object> body) throws IOException {
        return withBody("POST", call, body);
    }

    void delete(String call, Map<String, Object> body) throws IOException {
        withBody("DELETE", call, body);
    }

    private JsonNode withBody(String method, String call, Map<String, Object> body) throws IOException {
        HttpRequest.Builder request = request(call)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(Json.PLAIN.writeValueAsString(body)));
        return send(request, false).orElseThrow();
    }

    private HttpRequest.Builder request(String call) throws IOException {
        return http.request(MlflowAddress.ofServer(uri), "api/2.0/mlflow/" + call, 0);
    }

    /** Nothing where the answer is that there is no such thing and that may be. */
    private Optional<JsonNode> send(HttpRequest.Builder builder, boolean mayBeMissing) throws IOException {
        HttpRequest request = builder.build();
        try {
            HttpResponse<String> response = http.send(request);
            if (response.statusCode() == 404 && mayBeMissing) {
                return Optional.empty();
            }
            if (response.statusCode() != 200) {
                String text = response.body().strip();
                throw new IOException(request.uri().getPath() + " answered " + response.statusCode() + " "
                        + text.substring(0, Math.min(200, text.length())));
            }
            return Optional.of(
                    response.body().isBlank() ? MissingNode.getInstance() : Json.PLAIN.readTree(response.body()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
