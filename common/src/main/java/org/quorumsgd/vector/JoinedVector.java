package org.quorumsgd.vector;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Several vectors one after another, as one read-only vector. Joining them and taking them apart again copies nothing. */
public final class JoinedVector implements StoredVector, Serializable {
    private static final long serialVersionUID = 1L;

    private final List<Vector> parts;
    private final int partLength;

    private JoinedVector(List<Vector> parts) {
        this.parts = parts;
        this.partLength = parts.get(0).length();
    }

    /** Joins k vectors of shape (n,) into one of shape (k n,). A single vector is returned as it is. */
    public static Vector of(List<? extends Vector> parts) {
        Vector first = parts.get(0);
        if (parts.stream().anyMatch(part -> part.length() != first.length())) {
            throw new IllegalArgumentException("Invalid vectors to join: different lengths (expected one length)");
        }
        return parts.size() == 1 || first.length() == 0 ? first : new JoinedVector(List.copyOf(parts));
    }

    /** Splits any vector of shape (count n,) into its parts of shape (n,), which must not be written to. */
    public static List<Vector> split(Vector vector, int count) {
        Vector source = count == 1 || isJoinedOf(vector, count) ? vector : HeapVector.owning(vector.hostValues());
        return IntStream.range(0, count).mapToObj(i -> part(source, i, count)).toList();
    }

    /** Returns one of the parts that {@link #split} returns. */
    public static Vector part(Vector vector, int index, int count) {
        if (vector.length() % count != 0) {
            throw new IllegalArgumentException(
                    "Invalid vector length: " + vector.length() + " (expected a multiple of " + count + ")");
        }
        if (count == 1) {
            return vector;
        }
        if (isJoinedOf(vector, count)) {
            return ((JoinedVector) vector).parts.get(index);
        }
        int length = vector.length() / count;
        return HeapVector.owning(Arrays.copyOfRange(vector.hostValues(), index * length, (index + 1) * length));
    }

    private static boolean isJoinedOf(Vector vector, int count) {
        return vector instanceof JoinedVector joined && joined.parts.size() == count;
    }

    @Override
    public int length() {
        return Math.multiplyExact(parts.size(), partLength);
    }

    @Override
    public float[] slice(int slice) {
        return range(slice * Slices.LENGTH, Slices.length(length(), slice));
    }

    @Override
    public Vector copy() {
        return HeapVector.owning(range(0, length()));
    }

    private float[] range(int begin, int length) {
        float[] values = new float[length];
        for (int done = 0; done < length; ) {
            int offset = (begin + done) % partLength;
            int count = Math.min(length - done, partLength - offset);
            System.arraycopy(parts.get((begin + done) / partLength).hostValues(), offset, values, done, count);
            done += count;
        }
        return values;
    }
}
