package org.quorumsgd.vector;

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

    /** How many partial sums there are. */
    int LANES = 4;

    static double total(double[] s) {
        return (s[0] + s[1]) + (s[2] + s[3]);
    }

    /** For vectors so long. On short ones the processor's vectors would not earn what it takes to compile them. */
    static Sums of(int coordinates) {
        return coordinates < 1 << 16 ? PlainSums.LOOPS : FastestSums.HERE;
    }

    /** sum_j x_j y_j. */
    double dot(float[] x, float[] y, int begin, int end);

    /** sum_j (x_j - y_j)^2. */
    default double squaredDistance(float[] x, float[] y, int begin, int end) {
        double[][] partial = {new double[LANES]};
        addSquaredDistances(new Window[] {Window.of(x)}, y, begin, end, partial);
        return total(partial[0]);
    }

    /**
     * Goes on with that sum for each of the x^i. Ranges that follow each other, all but the last a multiple of four long, give the bits
     * of one range.
     *
     * @param partial s_0 to s_3 of each
     */
    void addSquaredDistances(Window[] x, float[] y, int begin, int end, double[][] partial);

    /** mean_j := (x^0_j + ... + x^(p-1)_j) / p, added from the left and rounded once; for some thousand coordinates at a time. */
    void mean(Window[] x, float[] mean, int begin, int end);

    /** With d^i = x^i - start, sets mean_j := start_j + (sum_i d^i_j) max_i |d^i_j| / sum_i |d^i_j| wherever some d^i_j is not 0. */
    default void undilutedMean(float[][] x, float[] start, float[] mean, int begin, int end) {
        for (int j = begin; j < end; j++) {
            double from = start[j];
            double sum = 0;
            double distance = 0;
            long longest = 0;
            for (float[] each : x) {
                double move = each[j] - from;
                sum += move;
                distance += Math.abs(move);
                // The bits are ordered alike, and faster to compare.
                longest = Math.max(longest, Double.doubleToRawLongBits(Math.abs(move)));
            }
            if (distance > 0) {
                mean[j] = (float) (from + sum * Double.longBitsToDouble(longest) / distance);
            }
        }
    }
}
