package org.quorumsgd.vector;

import java.util.ArrayList;
import java.util.List;

/**
 * While it is open, the new vectors of its thread that are one slice or one {@link Piecewise piece} long share a few arrays. Fresh ones would have to be cleared and would miss the
 * processor's cache, and in a default heap each would count towards a full marking cycle.
 */
public final class SliceArrays implements AutoCloseable {
    private static final ThreadLocal<SliceArrays> OPEN = new ThreadLocal<>();

    private final Pool slices = new Pool();
    private final Pool pieces = new Pool();

    private static final class Pool {
        private final List<float[]> arrays = new ArrayList<>();
        private int used;

        float[] take(int length) {
            if (used == arrays.size()) {
                arrays.add(new float[length]);
            }
            return arrays.get(used++);
        }
    }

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
        SliceArrays open = isShared(length) ? OPEN.get() : null;
        return open == null ? new float[length] : (length == Slices.LENGTH ? open.slices : open.pieces).take(length);
    }

    private static boolean isShared(int length) {
        return length == Slices.LENGTH || length == Piecewise.LENGTH;
    }

    public static float[] copyOf(float[] values) {
        if (!isShared(values.length)) {
            return values.clone();
        }
        float[] copy = take(values.length);
        System.arraycopy(values, 0, copy, 0, copy.length);
        return copy;
    }

    /** Ends the life of all vectors that were made since the last call. */
    public void reuse() {
        slices.used = 0;
        pieces.used = 0;
    }

    /** Ends the life of this thread's pieces. */
    static void reusePieces() {
        SliceArrays open = OPEN.get();
        if (open != null) {
            open.pieces.used = 0;
        }
    }

    @Override
    public void close() {
        OPEN.remove();
    }
}
