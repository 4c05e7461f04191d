package org.quorumsgd.vector;

import java.io.Serializable;
import java.util.Arrays;

/** A {@link Vector} on the Java heap. */
public final class HeapVector implements Vector, Serializable {
    private static final long serialVersionUID = 1L;

    private final float[] values;

    private HeapVector(float[] values) {
        this.values = values;
    }

    /** A vector over the given array, which it owns from now on. */
    public static HeapVector owning(float[] values) {
        return new HeapVector(values);
    }

    public static HeapVector of(float... values) {
        return new HeapVector(values.clone());
    }

    public static HeapVector zeros(int length) {
        return new HeapVector(new float[length]);
    }

    @Override
    public int length() {
        return values.length;
    }

    @Override
    public HeapVector copy() {
        return new HeapVector(SliceArrays.copyOf(values));
    }

    @Override
    public HeapVector zeros() {
        return zeros(values.length);
    }

    @Override
    public void assign(float[] source) {
        requireLength(source.length);
        System.arraycopy(source, 0, values, 0, source.length);
    }

    @Override
    public void assign(Vector x) {
        assign(x.hostValues());
    }

    @Override
    public void scale(float a) {
        scale(a, 0, values.length);
    }

    @Override
    public void scale(float a, int begin, int end) {
        float[] y = values;
        for (int j = begin; j < end; j++) {
            y[j] *= a;
        }
    }

    @Override
    public void axpy(float a, Vector x) {
        float[] y = values;
        float[] xs = sameLength(x);
        for (int j = 0; j < y.length; j++) {
            y[j] += a * xs[j];
        }
    }

    @Override
    public void axpby(float a, Vector x, float b) {
        axpby(a, sameLength(x), b, values, 0, values.length);
    }

    static void axpby(float a, float[] xs, float b, float[] y, int begin, int end) {
        for (int j = begin; j < end; j++) {
            y[j] = a * xs[j] + b * y[j];
        }
    }

    @Override
    public void addSquares(float a, Vector x, float b) {
        addSquares(a, sameLength(x), b, values, 0, values.length);
    }

    static void addSquares(float a, float[] xs, float b, float[] y, int begin, int end) {
        for (int j = begin; j < end; j++) {
            y[j] = a * (xs[j] * xs[j]) + b * y[j];
        }
    }

    @Override
    public void addOverRoots(float a, Vector x, Vector squares, float epsilon) {
        addOverRoots(a, sameLength(x), sameLength(squares), epsilon, values, 0, values.length);
    }

    static void addOverRoots(float a, float[] xs, float[] ss, float epsilon, float[] y, int begin, int end) {
        for (int j = begin; j < end; j++) {
            y[j] += a * xs[j] / ((float) Math.sqrt(ss[j]) + epsilon);
        }
    }

    @Override
    public void moveTowards(Vector target, float a) {
        float[] y = values;
        float[] ts = sameLength(target);
        for (int j = 0; j < y.length; j++) {
            y[j] -= a * (y[j] - ts[j]);
        }
    }

    @Override
    public double dot(Vector x) {
        return dot(x, 0, values.length);
    }

    /** sum_j y_j x_j over the coordinates from begin to end, that one not included. */
    double dot(Vector x, int begin, int end) {
        return Sums.of(values.length).dot(values, sameLength(x), begin, end);
    }

    @Override
    public double squaredDistance(Vector x) {
        return squaredDistance(x, 0, values.length);
    }

    /** sum_j (y_j - x_j)^2 over the coordinates from begin to end, that one not included. */
    public double squaredDistance(Vector x, int begin, int end) {
        return Sums.of(values.length).squaredDistance(values, sameLength(x), begin, end);
    }

    @Override
    public float[] hostValues() {
        return values;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HeapVector that && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return Arrays.toString(values);
    }

    float[] sameLength(Vector x) {
        requireLength(x.length());
        return x.hostValues();
    }

    private void requireLength(int length) {
        if (length != values.length) {
            throw new IllegalArgumentException(
                    "Invalid vector length: " + length + " (expected " + values.length + ")");
        }
    }
}
