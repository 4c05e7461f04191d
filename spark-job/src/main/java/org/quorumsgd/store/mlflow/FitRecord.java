package org.quorumsgd.store.mlflow;

import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.report.Directory;
import org.quorumsgd.run.Json;
import org.quorumsgd.run.Manifest;

/** The {@link MlflowRecord} of a fitted model, which {@code tracking.py} sends with MLflow's own client. */
public final class FitRecord {
    private FitRecord() {}

    /** Returns it as JSON, from the names of the run's files and a function that reads one. */
    public static String json(Set<String> names, Function<String, byte @Nullable []> content) {
        // After a final training, the figures of a model are those of its first run.
        String file = names.contains(MlflowRecord.FIRST_MANIFEST) ? MlflowRecord.FIRST_MANIFEST : MlflowRecord.MANIFEST;
        try {
            Manifest manifest = Manifest.fromJson(file, new Held(file, names, content).read(file));
            MlflowRecord record = new MlflowRecord(new Held(manifest.runId(), names, content), manifest);
            return Json.PLAIN.writeValueAsString(Map.of(
                    "name", manifest.runId(),
                    "end", String.valueOf(manifest.end()),
                    "params", record.params(),
                    "tags", record.tags(),
                    "metrics", record.metrics(),
                    "artifacts", record.artifacts()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The files that a model holds. Their directory may be gone, so the run's id stands for it. */
    private record Held(String name, Set<String> names, Function<String, byte @Nullable []> content)
            implements Directory {
        @Override
        public String path() {
            return name;
        }

        @Override
        public Directory parent() {
            return new Held("", Set.of(), file -> null);
        }

        @Override
        public boolean exists() {
            return true;
        }

        @Override
        public boolean has(String file) {
            return names.contains(file);
        }

        @Override
        public boolean isTaken(String file) {
            return has(file);
        }

        @Override
        public InputStream open(String file) throws IOException {
            byte[] bytes = content.apply(file);
            if (bytes == null) {
                throw new FileNotFoundException(file);
            }
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public List<Directory> subdirectories() {
            return List.of();
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
