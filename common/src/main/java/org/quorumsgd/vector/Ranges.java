package org.quorumsgd.vector;

import java.util.Arrays;

/** Ranges of a vector's coordinates, in increasing order and without overlap. */
public final class Ranges {
    private int[] bounds = new int[16];
    private int count;

    /** Returns all coordinates of a vector. */
    public static Ranges whole(int length) {
        Ranges all = new Ranges();
        all.add(0, length);
        return all;
    }

    /** Appends the coordinates from {@code begin} to {@code end - 1}. */
    public void add(int begin, int end) {
        if (count > 0 && end(count - 1) == begin) {
            bounds[2 * count - 1] = end;
            return;
        }
        bounds = 2 * count == bounds.length ? Arrays.copyOf(bounds, 4 * count) : bounds;
        bounds[2 * count] = begin;
        bounds[2 * count++ + 1] = end;
    }

    public int count() {
        return count;
    }

    public int begin(int range) {
        return bounds[2 * range];
    }

    /** Returns the first coordinate behind a range. */
    public int end(int range) {
        return bounds[2 * range + 1];
    }

    /** Returns the Euclidean norm of these coordinates. Unless they are all, the vector must be on the heap. */
    public double norm(Vector vector) {
        if (count == 1 && end(0) - begin(0) == vector.length()) {
            return vector.norm();
        }
        double squares = 0;
        for (int range = 0; range < count; range++) {
            squares += ((HeapVector) vector).dot(vector, begin(range), end(range));
        }
        return Math.sqrt(squares);
    }
}
