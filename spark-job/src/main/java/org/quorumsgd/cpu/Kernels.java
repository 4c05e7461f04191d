package org.quorumsgd.cpu;

import org.quorumsgd.features.SparseRows;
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

    /** Computes c = a b, overwriting c. The matrices b and c are stored row by row without gaps. */
    void multiply(Matrix a, Matrix b, Matrix c);

    /**
     * Returns the sum of x_j y_j from {@code begin} to {@code end - 1}. Term begin + j goes to the partial sum j mod {@link #PARTIAL_SUMS},
     * and these are then added in order.
     */
    float dot(float[] x, float[] y, int begin, int end);

    /** Sets row r of {@code sums} to the sum of value x table[index] over the entries of row r, in their order. */
    void gather(SparseRows rows, Matrix table, float[] sums);

    /** Adds value x gradients[r] to table[index] for the entries of each row r, in their order. */
    void scatter(SparseRows rows, float[] gradients, Matrix table);
}
