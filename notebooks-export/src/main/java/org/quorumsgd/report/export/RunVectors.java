package org.quorumsgd.report.export;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.RunFacts;
import org.quorumsgd.report.RunFiles;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Npy;

/**
 * The vectors that a run has left: its delivered model, and the agents' parameters in its newest checkpoint, which only an unfinished
 * run has. They are streamed, because one of them may be larger than the heap.
 *
 * @param parameters n, the length of one network's vector; an ensemble's is a multiple of it
 */
record RunVectors(Directory run, int agents, long parameters) {
    private static final String QUORUM = "quorum.npy";
    private static final String STATE_DICT = "quorum.safetensors";
    private static final String FINAL = "final.npy";
    private static final String AGENTS = "agents.npy";

    static final List<String> WRITTEN = List.of(QUORUM, STATE_DICT, FINAL, AGENTS);

    /** Exists once the model of the final training has replaced the first one. */
    private static final String FINAL_IS_DELIVERED = DeliveredModel.FINAL + "/delivered";

    private static final String FINAL_QUORUM = DeliveredModel.FINAL + "/" + QUORUM;
    private static final String CHECKPOINTS = "checkpoints";
    private static final String CHECKPOINT = "round-";
    private static final Pattern CHECKPOINT_NAME = Pattern.compile(CHECKPOINT + "\\d{9}");
    /** A run that goes on drops its checkpoints, seldom several while one is read. */
    private static final int ATTEMPTS = 5;

    /** Reads all of them once; what is wrong with one is a problem of the run. */
    static RunVectors read(RunFiles files, RunFacts facts) {
        RunVectors vectors = new RunVectors(
                facts.directory(), facts.manifest().agents(), facts.manifest().parameters());
        files.orProblem(() -> vectors.run.has(QUORUM) ? vectors.checkModel(QUORUM) : null);
        files.orProblem(() -> vectors.hasFinalModel() ? vectors.checkModel(FINAL_QUORUM) : null);
        files.orProblem(() -> vectors.ofNewestCheckpoint(
                checkpoint -> vectors.copyAgents(checkpoint, OutputStream.nullOutputStream())));
        return vectors;
    }

    /**
     * Copies the delivered model: its vector, float32 of shape (members x n,), its weights for PyTorch, and after a final training on
     * all rows the vector of that model too.
     */
    void writeQuorum(Destination to, String folder) throws IOException {
        for (String file : List.of(QUORUM, STATE_DICT)) {
            if (run.has(file)) {
                copy(file, to, folder + "/" + file);
            }
        }
        if (hasFinalModel()) {
            copy(FINAL_QUORUM, to, folder + "/" + FINAL);
        }
    }

    /** Writes the agents' parameters, float32 of shape (p, n), and returns the round of their checkpoint. */
    OptionalLong writeAgents(Destination to, String folder) throws IOException {
        return ofNewestCheckpoint(checkpoint -> to.write(folder + "/" + AGENTS, out -> {
            Npy.beginMatrix(out, agents, Math.toIntExact(parameters));
            copyAgents(checkpoint, out);
        }));
    }

    private boolean hasFinalModel() throws IOException {
        return run.has(FINAL_IS_DELIVERED) && run.has(FINAL_QUORUM);
    }

    private void copy(String file, Destination to, String target) throws IOException {
        to.write(target, out -> {
            try (InputStream in = run.open(file)) {
                in.transferTo(out);
            }
        });
    }

    @FunctionalInterface
    private interface CheckpointUse {
        void accept(Directory checkpoint) throws IOException;
    }

    private OptionalLong ofNewestCheckpoint(CheckpointUse use) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<Directory> newest = Optional.empty();
            try {
                newest = newestCheckpoint();
                if (newest.isEmpty()) {
                    return OptionalLong.empty();
                }
                use.accept(newest.get());
                return OptionalLong.of(Long.parseLong(newest.get().name().substring(CHECKPOINT.length())));
            } catch (FileNotFoundException | NoSuchFileException e) {
                // The run has dropped it meanwhile: look again.
            } catch (
                    IOException
                            e) { // so it has too if it is gone by now: a destination may tell it as a failure to write
                if (newest.isEmpty() || newest.get().exists()) {
                    throw e;
                }
            }
        }
        return OptionalLong.empty();
    }

    private Optional<Directory> newestCheckpoint() throws IOException {
        Optional<Directory> all = run.subdirectories().stream()
                .filter(directory -> directory.name().equals(CHECKPOINTS))
                .findFirst();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        List<Directory> newestFirst = all.get().subdirectories().stream()
                .filter(directory -> CHECKPOINT_NAME.matcher(directory.name()).matches())
                .sorted(Comparator.comparing(Directory::name).reversed())
                .toList();
        // In an object store, the newest may be half-written.
        for (Directory checkpoint : newestFirst) {
            if (checkpoint.has("state.json.sha256")) {
                return Optional.of(checkpoint);
            }
        }
        return newestFirst.stream().findFirst();
    }

    /** Returns the vector's length. A final training may see more categories than the manifest's network has, so any length is valid there. */
    private int checkModel(String file) throws IOException {
        String path = run + "/" + file;
        try (InputStream in = run.open(file)) {
            int length = Npy.readLength(path, in);
            boolean isWhole = length == parameters || (length > 0 && parameters > 0 && length % parameters == 0);
            if (file.equals(QUORUM) && !isWhole) {
                throw InvalidInputException.of("Invalid " + path + ": shape (" + length + ",) (expected (" + parameters
                        + ",), as the manifest says, or a multiple of it for an ensemble)");
            }
            Npy.transferValues(path, in, length, OutputStream.nullOutputStream());
            return length;
        }
    }

    private void copyAgents(Directory checkpoint, OutputStream out) throws IOException {
        // An asynchronous run measures its agents at their last commit; their position is where their next task began.
        String kind = checkpoint.has(file(0, "committed")) ? "committed" : "position";
        for (int agent = 0; agent < agents; agent++) {
            String path = checkpoint + "/" + file(agent, kind);
            try (InputStream in = checkpoint.open(file(agent, kind))) {
                int length = Npy.readLength(path, in);
                if (length != parameters) {
                    throw InvalidInputException.of("Invalid " + path + ": shape (" + length + ",) (expected ("
                            + parameters + ",), as the manifest says)");
                }
                Npy.transferValues(path, in, length, out);
            }
        }
    }

    private static String file(int agent, String kind) {
        return String.format(Locale.ROOT, "agent-%05d-%s.npy", agent, kind);
    }
}
