package org.quorumsgd.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.quorumsgd.cli.JobProcess;

/**
 * Stands in for the kubelet: runs each scheduled pod as a process of this machine, with a file tree and a loopback address of its own. A deleted
 * pod gets its preStop hook and then SIGTERM. A pod whose image is unknown stays pending. Users, limits and probes are not looked at.
 */
final class Kubelet implements AutoCloseable {
    private final ControlPlane cluster;
    private final Path directory;
    private final Path script;
    private final Map<String, Image> images = new ConcurrentHashMap<>();
    private final Map<String, JsonNode> pods = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Process>> processes = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<?>> ends = new ConcurrentHashMap<>();
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Process watch;

    Kubelet(ControlPlane cluster, Path directory) throws IOException {
        this.cluster = cluster;
        this.directory = directory;
        this.script = Image.executable(directory.resolve("pod.sh"), "pod.sh");
        this.watch = new ProcessBuilder(cluster.as("admin", List.of("kubectl", "get", "pods", "--watch", "-o", "json")))
                .redirectError(directory.resolve("watch.log").toFile())
                .start();
        threads.execute(this::follow);
    }

    void pull(String name, Image image) {
        images.put(name, image);
    }

    /** Returns where the volume of the claim lies. */
    Path volume() {
        return directory.resolve("volume");
    }

    /** Returns the newest state of each pod that there has been with a label's value. */
    List<JsonNode> pods(String label, String value) {
        return pods.values().stream()
                .filter(pod -> pod.at("/metadata/labels").path(label).asText().equals(value))
                .toList();
    }

    static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    /** Returns what all pods have printed. */
    String logs() {
        return String.join(
                "\n",
                pods.keySet().stream()
                        .sorted()
                        .map(pod -> pod + ":\n" + log(pod))
                        .toList());
    }

    private String log(String pod) {
        try {
            return Files.readString(directory.resolve(pod).resolve("log"));
        } catch (IOException e) {
            return "(not started)";
        }
    }

    private void follow() {
        try (MappingIterator<JsonNode> events =
                ControlPlane.JSON.readerFor(JsonNode.class).readValues(watch.getInputStream())) {
            while (events.hasNextValue()) {
                seen(events.nextValue());
            }
        } catch (IOException closed) {
            watch.destroy();
        }
    }

    private void seen(JsonNode pod) {
        String name = name(pod);
        pods.put(name, pod);
        Image image = images.get(pod.at("/spec/containers/0/image").asText());
        if (pod.path("metadata").has("deletionTimestamp")) {
            if (deleted.add(name)) {
                threads.execute(() -> stop(pod));
            }
        } else if (pod.path("spec").has("nodeName") && image != null && !processes.containsKey(name)) {
            addresses.put(name, "127.0.0." + (10 + addresses.size()));
            CompletableFuture<Process> process = CompletableFuture.supplyAsync(() -> start(pod, image), threads);
            processes.put(name, process);
            ends.put(
                    name,
                    process.thenAcceptAsync(started -> watch(pod, started), threads)
                            .exceptionally(failure -> {
                                report(
                                        pod,
                                        "Failed",
                                        Map.of("terminated", Map.of("exitCode", 128, "message", failure.toString())));
                                return null;
                            }));
        }
    }

    private Process start(JsonNode pod, Image image) {
        JsonNode container = pod.at("/spec/containers/0");
        try {
            Path own = Files.createDirectories(directory.resolve(name(pod)));
            Path mounts = Files.writeString(
                    own.resolve("mounts"), new PodFiles(cluster, volume(), own).lay(pod, image, hosts()));
            List<String> command = new ArrayList<>(cluster.inside());
            command.addAll(List.of(
                    "unshare", "-m", script.toString(), own.resolve("root").toString(), mounts.toString()));
            command.addAll(container.has("command") ? texts(container.path("command")) : List.of("/opt/entrypoint.sh"));
            command.addAll(texts(container.path("args")));
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(own.resolve("log").toFile());
            Map<String, String> environment = builder.environment();
            environment.clear();
            environment.putAll(image.environment());
            environment.putAll(Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "443"));
            for (JsonNode variable : container.path("env")) {
                value(variable, pod)
                        .ifPresent(
                                value -> environment.put(variable.path("name").asText(), value));
            }
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<String> value(JsonNode variable, JsonNode pod) {
        JsonNode secret = variable.at("/valueFrom/secretKeyRef");
        if (!secret.isMissingNode()) {
            JsonNode encoded = cluster.get("secret/" + secret.path("name").asText())
                    .path("data")
                    .path(secret.path("key").asText());
            return Optional.ofNullable(encoded.textValue())
                    .map(text -> new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8));
        }
        return Optional.ofNullable(
                switch (variable.at("/valueFrom/fieldRef/fieldPath").asText()) {
                    case "" -> variable.path("value").asText();
                    case "status.podIP" -> addresses.get(name(pod));
                    case "metadata.name" -> name(pod);
                    case "metadata.labels['job-name']" ->
                        pod.at("/metadata/labels/job-name").asText();
                    case "metadata.labels['controller-uid']" ->
                        pod.at("/metadata/labels/controller-uid").asText();
                    default -> throw new IllegalArgumentException(variable.toString());
                });
    }

    /** Stands in for the cluster's name service. */
    private String hosts() {
        StringBuilder hosts = new StringBuilder("127.0.0.1 kubernetes.default.svc\n");
        for (JsonNode service : cluster.get("services").path("items")) {
            for (JsonNode pod : pods(
                    "spark-app-selector",
                    service.at("/spec/selector/spark-app-selector").asText())) {
                if (pod.at("/metadata/labels/spark-role").asText().equals("driver")) {
                    hosts.append(addresses.get(name(pod)) + " " + name(service) + ".quorum.svc\n");
                }
            }
        }
        return hosts.toString();
    }

    private void watch(JsonNode pod, Process process) {
        report(pod, "Running", Map.of("running", Map.of()));
        int code = process.onExit().join().exitValue();
        report(
                pod,
                code == 0 ? "Succeeded" : "Failed",
                Map.of("terminated", Map.of("exitCode", code, "reason", code == 0 ? "Completed" : "Error")));
    }

    private void report(JsonNode pod, String phase, Map<String, Object> state) {
        JsonNode container = pod.at("/spec/containers/0");
        boolean runs = phase.equals("Running");
        Map<String, Object> status = Map.of(
                "phase", phase,
                "conditions", List.of(Map.of("type", "Ready", "status", runs ? "True" : "False")),
                "containerStatuses",
                        List.of(Map.of(
                                "name",
                                container.path("name"),
                                "image",
                                container.path("image"),
                                "imageID",
                                "",
                                "ready",
                                runs,
                                "restartCount",
                                0,
                                "state",
                                state)));
        String patch = ControlPlane.JSON.valueToTree(Map.of("status", status)).toString();
        try {
            cluster.kubectl("patch", "pod", name(pod), "--subresource=status", "--type=merge", "-p", patch);
        } catch (IllegalStateException e) {
            if (!deleted.contains(name(pod))) {
                throw e;
            }
        }
    }

    private void stop(JsonNode pod) {
        CompletableFuture<Process> started = processes.get(name(pod));
        CompletableFuture<?> end = ends.get(name(pod));
        if (started != null && end != null && !end.isDone()) {
            Process process = started.join();
            List<String> hook = texts(pod.at("/spec/containers/0/lifecycle/preStop/exec/command"));
            if (!hook.isEmpty() && process.isAlive()) {
                String pid = String.valueOf(process.pid());
                List<String> command = new ArrayList<>(List.of(
                        "env", "POD_PID=" + pid, "nsenter", "-t", pid, "-U", "-m", "-r", "--preserve-credentials"));
                command.addAll(hook);
                try (JobProcess running = JobProcess.start(directory, command.toArray(String[]::new))) {
                    running.exitCode();
                }
            }
            process.destroy();
            end.join();
        }
        if (watch.isAlive()) {
            cluster.kubectl("delete", "pod", name(pod), "--force", "--wait=false", "--ignore-not-found");
        }
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(each -> texts.add(each.asText()));
        return texts;
    }

    @Override
    public void close() {
        watch.destroyForcibly().onExit().join();
        processes.values().stream()
                .filter(started -> !started.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .forEach(process -> {
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                });
        threads.shutdown();
        try {
            threads.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
