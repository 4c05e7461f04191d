package org.quorumsgd.vector;

import java.util.Arrays;

/** How every vector is cut, wherever it lies: by its length alone, so that no bit depends on who works on which slice. */
public final class Slices {
    /** Coordinates of each slice but the last: 2 MiB. */
    public static final int LENGTH = 1 << 19;

    /** A sum over the coordinates from begin to end, that one not included. */
    @FunctionalInterface
    public interface PartialSum {
        double over(int begin, int end);
    }

    private Slices() {}

    public static int count(int coordinates) {
        return (int) (((long) coordinates + LENGTH - 1) / LENGTH);
    }

    public static int length(int coordinates, int slice) {
        return Math.min(LENGTH, coordinates - slice * LENGTH);
    }

    /** The values of one; the caller must not write to them. */
    public static float[] of(Vector vector, int slice) {
        int begin = slice * LENGTH;
        return vector instanceof StoredVector stored
                ? stored.slice(slice)
                : Arrays.copyOfRange(vector.hostValues(), begin, begin + length(vector.length(), slice));
    }

    /** Of the partial sums of all slices. */
    public static ExactSum sum(int coordinates, PartialSum partial) {
        ExactSum sum = ExactSum.of(partial.over(0, length(coordinates, 0)));
        for (int slice = 1; slice < count(coordinates); slice++) {
            sum = sum.plus(ExactSum.of(partial.over(slice * LENGTH, slice * LENGTH + length(coordinates, slice))));
        }
        return sum;
    }

    /** sum_j (x_j - y_j)^2. */
    public static ExactSum squaredDistance(Vector x, Vector y) {
        HeapVector here = HeapVector.owning(x.hostValues());
        return sum(x.length(), (begin, end) -> here.squaredDistance(y, begin, end));
    }

    /** sum_j x_j^2. */
    public static ExactSum squaredNorm(Vector x) {
        HeapVector here = HeapVector.owning(x.hostValues());
        return sum(x.length(), (begin, end) -> here.dot(here, begin, end));
    }
}
