package org.quorumsgd.vector;

import java.util.ArrayList;
import java.util.List;

/**
 * While it is open, the new vectors of its thread that are one slice long share a few arrays. Fresh ones would have to be cleared and would miss the
 * processor's cache, and in a default heap each would count towards a full marking cycle.
 */
public final class SliceArrays implements AutoCloseable {
    private static final ThreadLocal<SliceArrays> OPEN = new ThreadLocal<>();

    private final List<float[]> arrays = new ArrayList<>();
    private int used;

    private SliceArrays() {}

    public static SliceArrays open() {
        SliceArrays opened = new SliceArrays();
        OPEN.set(opened);
        return opened;
    }

    /** Returns whether this thread works on slices, as a task that has one core. */
    public static boolean areOpen() {
        return OPEN.get() != null;
    }

    /** Returns an array with any values. */
    public static float[] take(int length) {
        SliceArrays open = length == Slices.LENGTH ? OPEN.get() : null;
        if (open == null) {
            return new float[length];
        }
        if (open.used == open.arrays.size()) {
            open.arrays.add(new float[length]);
        }
        return open.arrays.get(open.used++);
    }

    public static float[] copyOf(float[] values) {
        if (values.length != Slices.LENGTH) {
            return values.clone();
        }
        float[] copy = take(values.length);
        System.arraycopy(values, 0, copy, 0, copy.length);
        return copy;
    }

    /** Ends the life of all vectors that were made since the last call. */
    public void reuse() {
        used = 0;
    }

    @Override
    public void close() {
        OPEN.remove();
    }
}
