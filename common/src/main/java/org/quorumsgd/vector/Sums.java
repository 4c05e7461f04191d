package org.quorumsgd.vector;

import java.util.List;

/**
 * Sums of floats in double precision, over the coordinates from begin to end, that one not included. The order of addition is fixed:
 * coordinate begin + 4 m + l goes to the partial sum s_l, up to three last ones to s_0, and the result is (s_0 + s_1) + (s_2 + s_3). So
 * the plain loops and the processor's vectors give the same bits.
 */
public interface Sums {
    /** That has the processor's vectors. */
    String MODULE = "jdk.incubator.vector";

    /** What a JVM is started with to have them. */
    String JVM_OPTION = "--add-modules=" + MODULE;

    /** For vectors so long. On short ones the processor's vectors would not earn what it takes to compile them. */
    static Sums of(int coordinates) {
        return coordinates < 1 << 18 ? PlainSums.LOOPS : FastestSums.HERE;
    }

    /** sum_j x_j y_j. */
    double dot(float[] x, float[] y, int begin, int end);

    /** sum_j (x_j - y_j)^2. */
    double squaredDistance(float[] x, float[] y, int begin, int end);

    /** The same for each of the x^i; y is read once for them all, where that is faster. */
    default double[] squaredDistances(List<float[]> x, float[] y, int begin, int end) {
        return x.stream()
                .mapToDouble(each -> squaredDistance(each, y, begin, end))
                .toArray();
    }

    /** mean_j := (x^0_j + ... + x^(p-1)_j) / p, added from the left and rounded once; for some thousand coordinates at a time. */
    void mean(List<float[]> x, float[] mean, int begin, int end);
}
