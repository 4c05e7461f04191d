package org.quorumsgd.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.quorumsgd.cli.JobProcess;

/** Kubernetes' own API server, etcd, controllers and scheduler, as processes in a network namespace that has only its loopback. */
final class ControlPlane implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();
    static final String MASTER = "k8s://https://127.0.0.1:443";

    private static final Path PROGRAMS = Path.of(
            Objects.requireNonNullElse(System.getenv("XDG_CACHE_HOME"), System.getenv("HOME") + "/.cache"),
            "quorum/kubernetes/bin");

    private final Path directory;
    private final JobProcess keeper;

    /** Starts it, and applies conf/k8s/setup.yaml as its administrator. */
    ControlPlane(Path parent) throws IOException {
        directory = Files.createDirectories(parent.resolve("control-plane"));
        Path script = Image.executable(directory.resolve("start.sh"), "control-plane.sh");
        keeper = JobProcess.start(
                directory, "env", "-C", directory.toString(), "unshare", "-rn", script.toString(), PROGRAMS.toString());
        boolean isReady = false;
        try {
            keeper.await(
                    "the API server (bin/install-tools kubernetes installs it)",
                    () -> keeper.out().contains("ready"));
            kubectl(
                    "apply",
                    "-f",
                    JobProcess.REPOSITORY.resolve("conf/k8s/setup.yaml").toString());
            isReady = true;
        } finally {
            if (!isReady) {
                keeper.close();
            }
        }
    }

    Path certificate() {
        return directory.resolve("ca.crt");
    }

    /** Returns the words before a command that runs in the namespace. */
    List<String> inside() {
        return List.of("nsenter", "-t", String.valueOf(keeper.pid()), "-U", "-n", "--preserve-credentials");
    }

    /** Returns a command that runs there as {@code admin} or as {@code engineer}, who has only the submitter's role. */
    List<String> as(String user, List<String> command) {
        List<String> words = new ArrayList<>(inside());
        words.addAll(List.of(
                "env",
                "KUBECONFIG=" + directory.resolve(user + ".kubeconfig"),
                "KUBECACHEDIR=" + directory.resolve("cache"),
                "PATH=" + PROGRAMS + ":" + System.getenv("PATH")));
        words.addAll(command);
        return words;
    }

    /** Runs kubectl as the administrator, and returns what it prints. */
    String kubectl(String... arguments) {
        List<String> command =
                Stream.concat(Stream.of("kubectl"), Stream.of(arguments)).toList();
        try (JobProcess process =
                JobProcess.start(directory, as("admin", command).toArray(String[]::new))) {
            if (process.exitCode() != 0) {
                throw new IllegalStateException(command + "\n" + process.logs());
            }
            return String.join("\n", process.out());
        }
    }

    /** Returns an object, a list, or a missing node if there is none. */
    JsonNode get(String what) {
        return parse(kubectl("get", what, "--ignore-not-found", "-o", "json"));
    }

    /** Returns the requests that a role or Pod Security has refused. */
    List<String> refused() throws IOException {
        return Files.readAllLines(directory.resolve("audit.log")).stream()
                .filter(line -> line.endsWith("}") && line.contains("\"code\":403"))
                .map(ControlPlane::parse)
                .map(event -> event.at("/user/username").asText() + ": "
                        + event.at("/responseStatus/message").asText())
                .toList();
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        keeper.close();
    }
}
