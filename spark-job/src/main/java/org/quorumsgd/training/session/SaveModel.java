package org.quorumsgd.training.session;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.TaskHadoop;
import org.quorumsgd.run.Checksums;
import org.quorumsgd.store.Fence;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.UnwrittenException;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the reported model in all its forms, here or in two tasks. A failure to write is an answer, as in {@link SaveAgent}. */
final class SaveModel implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(SaveModel.class);

    /** @param failure why the files could not be written; empty where they were */
    private record Saved(String sha256, String failure) implements Serializable {}

    /** A task opens it anew. */
    private final transient @Nullable RunDirectory opened;

    private final String path;
    private final Fence fence;
    private final Map<String, ModelWriter> files;
    private final Model model;

    SaveModel(RunDirectory directory, Map<String, ModelWriter> files, Model model) {
        this.opened = directory;
        this.path = directory.path().toString();
        this.fence = directory.fence();
        this.files = files;
        this.model = model;
    }

    /** Returns the hash of the parameters. */
    String in(VectorStore store) throws UnwrittenException {
        List<Saved> saved = store.wholes(
                "the model's files", List.of(() -> saved(RunDirectory::write), () -> saved(this::writeFiles)));
        for (Saved each : saved) {
            if (!each.failure.isEmpty()) {
                throw new UnwrittenException(each.failure);
            }
        }
        return saved.get(0).sha256;
    }

    private interface Part {
        String write(RunDirectory directory, Vector parameters) throws IOException;
    }

    private Saved saved(Part part) {
        try {
            // A task leaves the slices where they are, and a writer that needs all values fetches them.
            return new Saved(
                    opened == null
                            ? part.write(inTask(path, fence), model.parameters())
                            : part.write(
                                    opened, HeapVector.owning(model.parameters().hostValues())),
                    "");
        } catch (UnwrittenException e) {
            return new Saved("", String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String writeFiles(RunDirectory directory, Vector parameters) throws IOException {
        long values = (long) parameters.length() + model.statistics().length();
        Map<String, RunDirectory.Content> contents = new LinkedHashMap<>();
        for (Map.Entry<String, ModelWriter> file : files.entrySet()) {
            Optional<String> obstacle = file.getValue().obstacle(values);
            if (obstacle.isPresent()) {
                LOG.warn("{} is not written: {}", file.getKey(), obstacle.get());
            } else {
                contents.put(file.getKey(), out -> file.getValue().write(out, parameters, model.statistics()));
            }
        }
        if (!contents.isEmpty()) {
            directory.writeModel(contents, Checksums.NONE);
        }
        return "";
    }

    /**
     * Before the first round rather than after the last: an executor writes the manifest once more.
     *
     * @throws InvalidInputException where it cannot
     */
    static void requireShared(RunDirectory directory, VectorStore store) {
        String path = directory.path().toString();
        Fence fence = directory.fence();
        String failure = store.whole("check of the run directory", () -> {
            try {
                RunDirectory there = inTask(path, fence);
                there.write(there.manifest());
                return "";
            } catch (InvalidInputException e) {
                return "they do not see it";
            } catch (IOException e) {
                return String.valueOf(e.getMessage());
            }
        });
        if (!failure.isEmpty()) {
            throw InvalidInputException.of("Invalid output directory: " + path
                    + " (expected one that executors can write, because the run is sharded: " + failure + ")");
        }
    }

    private static RunDirectory inTask(String path, Fence fence) throws IOException {
        Path run = new Path(path);
        return RunDirectory.open(
                fence.copiedInto(TaskHadoop.configuration()), run.getParent().toString(), run.getName());
    }
}
