package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.Patch;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.Window;

/**
 * Says which slices of an agent's position are also stored as a {@link Patch}, which is cheaper to fetch for a task that holds the base.
 *
 * @param base the quorum variable at which the agent began its round
 * @param group that of the patches' blocks
 * @param patched whether each slice has a patch
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares them
record SlicePatches(ShardedVector base, int group, boolean[] patched) implements Serializable {
    private static final int SAMPLES = 3;
    private static final int SAMPLE_LENGTH = 256;

    /** Leaves the patches that are worthwhile in this JVM, and returns which slices have one. */
    static boolean[] leave(int group, int agent, Vector base, Vector position) {
        int length = position.length();
        boolean[] patched = new boolean[Slices.count(length)];
        try (SliceArrays arrays = SliceArrays.open()) {
            for (int slice = 0; slice < patched.length; slice++) {
                SliceId block = ShardedVector.block(group, agent, length, slice);
                Optional<Patch> patch = between(base, position, slice);
                patch.ifPresent(found -> SliceBlocks.write(block, found.bytes()));
                patched[slice] = patch.isPresent();
                arrays.reuse();
            }
        }
        return patched;
    }

    private static Optional<Patch> between(Vector base, Vector position, int slice) {
        return base instanceof FileVector before
                        && position instanceof FileVector after
                        && looksDense(before, after, slice)
                ? Optional.empty()
                : Patch.between(window(base, slice), window(position, slice), Slices.length(position.length(), slice));
    }

    private static Window window(Vector vector, int slice) {
        return vector instanceof StoredVector stored
                ? Window.of(stored.slice(slice))
                : new Window(vector.hostValues(), slice * Slices.LENGTH);
    }

    /** Saves reading a slice in which each of a few short stretches has mostly changed. */
    private static boolean looksDense(FileVector before, FileVector after, int slice) {
        int length = Slices.length(before.length(), slice);
        float[] old = new float[Math.min(SAMPLE_LENGTH, length / SAMPLES)];
        float[] now = new float[old.length];
        for (int sample = 0; sample < SAMPLES; sample++) {
            int at = slice * Slices.LENGTH + sample * (length / SAMPLES);
            before.read(at, FloatBuffer.wrap(old));
            after.read(at, FloatBuffer.wrap(now));
            int changes = 0;
            for (int j = 0; j < old.length; j++) {
                changes += old[j] == now[j] ? 0 : 1;
            }
            if (2 * changes < old.length) {
                return false;
            }
        }
        return true;
    }

    boolean isEmpty() {
        return IntStream.range(0, patched.length).noneMatch(slice -> patched[slice]);
    }
}
