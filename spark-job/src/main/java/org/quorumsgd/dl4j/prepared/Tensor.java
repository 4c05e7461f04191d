package org.quorumsgd.dl4j.prepared;

import java.nio.FloatBuffer;
import java.util.Arrays;
import org.bytedeco.javacpp.FloatPointer;
import org.nd4j.linalg.api.buffer.DataType;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.factory.Nd4j;

/** Floats in native memory that somebody else owns, as ND4J and as Java see them. */
record Tensor(INDArray array, FloatBuffer values) {
    /** Small enough for the processor's cache. */
    private static final int CHUNK = 1024;

    /** Overwrites the first array, number by number. */
    interface Elementwise {
        void apply(float[] own, float[] other);
    }

    /** @param order 'c' where the last index runs fastest, 'f' where the first does */
    static Tensor over(FloatBuffer values, char order, long... shape) {
        return new Tensor(
                Nd4j.create(
                        Nd4j.createBuffer(new FloatPointer(values), values.capacity(), DataType.FLOAT),
                        shape,
                        Nd4j.getStrides(shape, order),
                        0,
                        order),
                values);
    }

    static int length(long... shape) {
        return Math.toIntExact(Arrays.stream(shape).reduce(1, Math::multiplyExact));
    }

    int size(int axis) {
        return (int) array.size(axis);
    }

    /** The same memory, an example a row. */
    Tensor rows() {
        return over(values, 'c', size(0), values.capacity() / size(0));
    }

    float[] read() {
        float[] copy = new float[values.capacity()];
        values.get(0, copy);
        return copy;
    }

    void write(float[] source) {
        values.put(0, source);
    }

    /** this := operation(first, second), either of which may be this one. */
    void assign(Tensor first, Tensor second, Elementwise operation) {
        float[] own = new float[Math.min(CHUNK, values.capacity())];
        float[] other = new float[own.length];
        for (int at = 0; at < values.capacity(); at += CHUNK) {
            int count = Math.min(CHUNK, values.capacity() - at);
            first.values.get(at, own, 0, count);
            second.values.get(at, other, 0, count);
            operation.apply(own, other);
            values.put(at, own, 0, count);
        }
    }
}
