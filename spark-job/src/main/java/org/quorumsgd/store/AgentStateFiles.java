package org.quorumsgd.store;

import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/** One agent's state as .npy files, one a vector, in a checkpoint's directory, written and read where the agent lives. */
public final class AgentStateFiles {
    private AgentStateFiles() {}

    /** Writes the state; the result maps file names to {@link QuorumHash}es of the vectors inside. */
    public static Map<String, String> write(Configuration hadoop, String directory, AgentState state)
            throws IOException {
        return write(hadoop, directory, state, () -> {});
    }

    /** @param progressed is called after each slice, and by any thread during an upload */
    public static Map<String, String> write(
            Configuration hadoop, String directory, AgentState state, Runnable progressed) throws IOException {
        Path path = new Path(directory);
        FileSystem fileSystem = PlainFileSystem.of(path, hadoop);
        Map<String, String> hashes = new TreeMap<>();
        for (Map.Entry<String, Vector> vector : vectors(state).entrySet()) {
            hashes.put(
                    vector.getKey(),
                    VectorFile.write(
                            fileSystem,
                            new Path(path, vector.getKey()),
                            Fence.of(hadoop),
                            vector.getValue(),
                            progressed));
        }
        return hashes;
    }

    /** Reads the state of an agent after so many local steps. Its long vectors stay in their files. */
    public static AgentState read(Configuration hadoop, String directory, int agent, long step) throws IOException {
        Path path = new Path(directory);
        FileSystem fileSystem = PlainFileSystem.of(path, hadoop);
        return new AgentState(
                agent,
                step,
                vector(fileSystem, new Path(path, name(agent, "position"))),
                vector(fileSystem, new Path(path, name(agent, "velocity"))),
                ifWritten(fileSystem, new Path(path, name(agent, "squares"))),
                vector(fileSystem, new Path(path, name(agent, "statistics"))),
                ifWritten(fileSystem, new Path(path, name(agent, "estimate"))),
                ifWritten(fileSystem, new Path(path, name(agent, "optimiser"))));
    }

    /** Returns whether a file can be read and holds a vector with this hash. */
    public static boolean isIntact(Configuration hadoop, String directory, String name, String sha256) {
        Path file = new Path(directory, name);
        try {
            return VectorFile.open(PlainFileSystem.of(file, hadoop), file)
                    .sha256()
                    .equals(sha256);
        } catch (InvalidInputException | IOException e) {
            return false;
        }
    }

    private static Map<String, Vector> vectors(AgentState state) {
        Map<String, Vector> vectors = new TreeMap<>();
        vectors.put(name(state.agent(), "position"), state.position());
        vectors.put(name(state.agent(), "velocity"), state.velocity());
        vectors.put(name(state.agent(), "statistics"), state.statistics());
        if (state.squares().length() > 0) {
            vectors.put(name(state.agent(), "squares"), state.squares());
        }
        if (state.estimate().length() > 0) {
            vectors.put(name(state.agent(), "estimate"), state.estimate());
        }
        if (state.optimiserState().length() > 0) {
            vectors.put(name(state.agent(), "optimiser"), state.optimiserState());
        }
        return vectors;
    }

    /** Not every agent has squares, an estimate or an optimiser with a state of its own. */
    private static Vector ifWritten(FileSystem fileSystem, Path file) throws IOException {
        return fileSystem.exists(file) ? vector(fileSystem, file) : HeapVector.zeros(0);
    }

    static String name(int agent, String what) {
        return String.format(Locale.ROOT, "agent-%05d-%s.npy", agent, what);
    }

    private static Vector vector(FileSystem fileSystem, Path file) throws IOException {
        VectorFile vector = VectorFile.open(fileSystem, file);
        return vector.length() > Slices.LENGTH ? vector : vector.copy();
    }
}
