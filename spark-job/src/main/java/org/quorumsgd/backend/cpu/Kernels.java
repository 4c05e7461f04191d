package org.quorumsgd.backend.cpu;

import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.vector.ProcessorVectors;

/**
 * The products of a network in Java. Every output is one chain of fused multiply-adds in the order of the inner index, so its bits depend
 * neither on the processor nor on the width of its vectors, and both implementations give the same. An instance belongs to one thread.
 */
interface Kernels {

    int PARTIAL_SUMS = 16;

    /** Returns the fastest kernels of this JVM. */
    static Kernels fastest() {
        return ProcessorVectors.areFast() && LaneKernels.fitProcessor() ? new LaneKernels() : new PlainKernels();
    }

    /** Computes c = a b, overwriting c. The matrix c is stored row by row without gaps. */
    void multiply(Matrix a, Matrix b, Matrix c);

    /** Computes z_j = a x_j + y_j for n values from the given offsets on. The range of z may be that of x or of y. */
    void multiplyAdd(float a, float[] x, int xAt, float[] y, int yAt, float[] z, int zAt, int n);

    /** Sets each of the first n values to 0 where the sign at the same index is at most 0. A sign of NaN keeps its value. */
    void zeroUnlessPositive(float[] values, float[] signs, int n);

    /** Returns the sum of n terms x_j y_j from the given offsets on. Term j goes to the partial sum j mod {@link #PARTIAL_SUMS}, and these are then added in order. */
    float dot(float[] x, int xAt, float[] y, int yAt, int n);

    /** Sets row r of {@code sums} to the sum of value x table[index] over the entries of row r, in their order. */
    void gather(SparseRows rows, Matrix table, float[] sums);

    /** Adds value x gradients[r] to table[index] for the entries of each row r, in their order. */
    void scatter(SparseRows rows, float[] gradients, Matrix table);
}
