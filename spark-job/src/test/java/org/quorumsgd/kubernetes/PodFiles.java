package org.quorumsgd.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Lays out what a pod finds in its file tree beside its image: its volumes, the names of services, and its service account's token.
 *
 * @param claimed the volume of the only claim
 * @param directory of this pod
 */
record PodFiles(ControlPlane cluster, Path claimed, Path directory) {
    private static final int ATTEMPTS = 200;

    /** Writes the files, and returns a line for each mount: its source, a tab, and its path in the pod. */
    String lay(JsonNode pod, Image image, String hosts) throws IOException {
        Map<String, Path> volumes = new HashMap<>();
        for (JsonNode volume : pod.at("/spec/volumes")) {
            volumes.put(volume.path("name").asText(), directoryOf(pod, volume));
        }
        Map<String, Path> mounts = new LinkedHashMap<>(image.files());
        for (JsonNode mount : pod.at("/spec/containers/0/volumeMounts")) {
            Path volume = Objects.requireNonNull(volumes.get(mount.path("name").asText()));
            mounts.put(
                    mount.path("mountPath").asText(),
                    volume.resolve(mount.path("subPath").asText()));
        }
        mounts.put(
                "/etc/hosts",
                Files.writeString(directory.resolve("hosts"), Files.readString(Path.of("/etc/hosts")) + "\n" + hosts));
        return mounts.entrySet().stream()
                .map(mount -> mount.getValue() + "\t" + mount.getKey() + "\n")
                .collect(Collectors.joining());
    }

    private Path directoryOf(JsonNode pod, JsonNode volume) throws IOException {
        if (volume.has("persistentVolumeClaim")) {
            return Files.createDirectories(claimed);
        }
        Path made = Files.createDirectories(
                directory.resolve("volumes").resolve(volume.path("name").asText()));
        if (volume.has("configMap")) {
            write(volume.path("configMap"), made);
        } else if (volume.has("projected")) {
            Files.writeString(
                    made.resolve("token"),
                    cluster.kubectl(
                            "create",
                            "token",
                            pod.at("/spec/serviceAccountName").asText()));
            Files.writeString(
                    made.resolve("namespace"), pod.at("/metadata/namespace").asText());
            Files.copy(cluster.certificate(), made.resolve("ca.crt"));
        }
        return made;
    }

    /** Spark asks for pods before it has written their configuration, and a kubelet waits for it. */
    private void write(JsonNode source, Path into) throws IOException {
        String name = "configmap/" + source.path("name").asText();
        JsonNode map = cluster.get(name);
        for (int attempt = 0; map.isMissingNode() && !source.path("optional").asBoolean(); attempt++) {
            if (attempt == ATTEMPTS) {
                throw new IOException("There is no " + name);
            }
            map = cluster.get(name);
        }
        Map<String, String> files = new HashMap<>();
        source.path("items")
                .forEach(item ->
                        files.put(item.path("path").asText(), item.path("key").asText()));
        if (files.isEmpty()) {
            map.path("data").fieldNames().forEachRemaining(key -> files.put(key, key));
        }
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(
                    into.resolve(file.getKey()),
                    map.path("data").path(file.getValue()).asText());
        }
    }
}
