package org.quorumsgd.algorithm;

import org.apache.commons.math3.linear.Array2DRowRealMatrix;
import org.apache.commons.math3.linear.EigenDecomposition;
import org.quorumsgd.vector.Piecewise;
import org.quorumsgd.vector.Sums;

/** Makes the singular values of a matrix X nearly equal and keeps its Frobenius norm: X' is a multiple of (X X^T + e)^(-1/2) X. */
final class Flattening {
    /** The decomposition takes the cube of the shorter side, so a matrix with two longer sides is cut into blocks of rows. */
    private static final int LONGEST = 128;

    /** e, as a share of the mean eigenvalue. Directions far below it are not blown up. */
    private static final double FLOOR = 0.03;

    private Flattening() {}

    /** Overwrites the matrix whose rows follow each other from {@code begin} on. A zero stays, because it may be that of a masked weight. */
    static void apply(float[] values, int begin, int rows, int columns) {
        if (Math.min(rows, columns) > LONGEST) {
            apply(values, begin, rows / 2, columns);
            apply(values, begin + rows / 2 * columns, rows - rows / 2, columns);
        } else if (Math.min(rows, columns) > 1) {
            boolean isWide = rows <= columns;
            float[][] lines = new float[Math.min(rows, columns)][Math.max(rows, columns)];
            int between = isWide ? columns : 1;
            int within = isWide ? 1 : columns;
            for (int line = 0; line < lines.length; line++) {
                for (int i = 0; i < lines[line].length; i++) {
                    lines[line][i] = values[begin + line * between + i * within];
                }
            }
            float[][] flat = flattened(lines);
            for (int line = 0; line < flat.length; line++) {
                for (int i = 0; i < flat[line].length; i++) {
                    values[begin + line * between + i * within] = lines[line][i] == 0 ? 0 : flat[line][i];
                }
            }
        }
    }

    private static float[][] flattened(float[][] lines) {
        int count = lines.length;
        Sums sums = Sums.of(Piecewise.LENGTH);
        double[][] gram = new double[count][count];
        double trace = 0;
        for (int i = 0; i < count; i++) {
            for (int j = 0; j <= i; j++) {
                gram[i][j] = sums.dot(lines[i], lines[j], 0, lines[i].length);
            }
            trace += gram[i][i];
        }
        if (!(trace > 0 && Double.isFinite(trace))) {
            return lines;
        }
        for (int i = 0; i < count; i++) {
            for (int j = 0; j <= i; j++) {
                gram[i][j] = gram[i][j] * count / trace + (i == j ? FLOOR : 0);
                gram[j][i] = gram[i][j];
            }
        }
        return product(inverseRoot(gram), lines);
    }

    /** Returns it with the factor that keeps the norm. The eigenvalues have the mean 1 + e. */
    private static float[][] inverseRoot(double[][] gram) {
        int count = gram.length;
        EigenDecomposition eigen = new EigenDecomposition(new Array2DRowRealMatrix(gram, false));
        double kept = 0;
        for (double value : eigen.getRealEigenvalues()) {
            kept += (value - FLOOR) / value / count;
        }
        float[][] vectors = new float[count][count];
        float[][] weighted = new float[count][count];
        for (int k = 0; k < count; k++) {
            double[] vector = eigen.getEigenvector(k).toArray();
            double weight = 1 / Math.sqrt(kept * eigen.getRealEigenvalue(k));
            for (int i = 0; i < count; i++) {
                vectors[k][i] = (float) vector[i];
                weighted[i][k] = (float) (weight * vector[i]);
            }
        }
        return product(weighted, vectors);
    }

    private static float[][] product(float[][] left, float[][] right) {
        float[][] product = new float[left.length][right[0].length];
        for (int i = 0; i < left.length; i++) {
            for (int k = 0; k < right.length; k++) {
                add(product[i], left[i][k], right[k]);
            }
        }
        return product;
    }

    /** A short loop in a method of its own is compiled sooner and better. */
    private static void add(float[] sum, float factor, float[] line) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] += factor * line[i];
        }
    }
}
