package org.quorumsgd.vector;

import java.util.function.ObjIntConsumer;

/** A vector that lies elsewhere and cannot be written. Whoever asks for all its values has them fetched; its copies are on the heap. */
public interface StoredVector extends Vector {
    /** The values of one of its {@link Slices}, in a new array. */
    float[] slice(int slice);

    /** Gives every {@code stride}-th slice from {@code first} on, in a new array and with its number. A file is opened once for all of them. */
    default void forSlices(int first, int stride, ObjIntConsumer<float[]> action) {
        for (int slice = first; slice < Slices.count(length()); slice += stride) {
            action.accept(slice(slice), slice);
        }
    }

    @Override
    default Vector copy() {
        float[] values = new float[length()];
        forSlices(
                0,
                1,
                (part, slice) ->
                        System.arraycopy(part, 0, values, slice * Slices.LENGTH, Slices.length(values.length, slice)));
        return HeapVector.owning(values);
    }

    @Override
    default float[] hostValues() {
        return copy().hostValues();
    }

    @Override
    default Vector zeros() {
        return HeapVector.zeros(length());
    }

    @Override
    default double dot(Vector x) {
        return HeapVector.owning(hostValues()).dot(x);
    }

    @Override
    default double squaredDistance(Vector x) {
        if (!(x instanceof StoredVector other) || x.length() != length()) {
            return HeapVector.owning(hostValues()).squaredDistance(x);
        }
        double[][] partial = {new double[Sums.LANES]};
        for (int slice = 0; slice < Slices.count(length()); slice++) {
            Sums.of(length())
                    .addSquaredDistances(
                            new Window[] {Window.of(slice(slice))},
                            other.slice(slice),
                            0,
                            Slices.length(length(), slice),
                            partial);
        }
        return Sums.total(partial[0]);
    }

    @Override
    default void assign(float[] values) {
        throw readOnly();
    }

    @Override
    default void assign(Vector x) {
        throw readOnly();
    }

    @Override
    default void scale(float a) {
        throw readOnly();
    }

    @Override
    default void scale(float a, int begin, int end) {
        throw readOnly();
    }

    @Override
    default void axpy(float a, Vector x) {
        throw readOnly();
    }

    @Override
    default void axpby(float a, Vector x, float b) {
        throw readOnly();
    }

    @Override
    default void addSquares(float a, Vector x, float b) {
        throw readOnly();
    }

    @Override
    default void addOverRoots(float a, Vector x, Vector squares, float epsilon) {
        throw readOnly();
    }

    @Override
    default void moveTowards(Vector target, float a) {
        throw readOnly();
    }

    private static UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException("A stored vector cannot be written; its copy can");
    }
}
