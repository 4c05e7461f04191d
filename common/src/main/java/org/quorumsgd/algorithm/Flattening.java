package org.quorumsgd.algorithm;

import org.quorumsgd.vector.Sums;

/**
 * Makes the singular values of a matrix X nearly equal and keeps its Frobenius norm. With G = X X^T over its mean eigenvalue,
 *
 * <pre>
 *   X' is a multiple of (sum over the shifts s of sqrt(s) (G + s)^-1) X
 * </pre>
 *
 * Up to a factor, that sum is within 7 % of (G + 0.03)^(-1/2), so directions far below the mean are not blown up. It takes a fraction of the time of an
 * eigendecomposition.
 */
final class Flattening {
    /** An inverse takes the cube of the shorter side, so a matrix with two longer sides is cut into blocks of rows. */
    private static final int LONGEST = 128;

    private static final float[] SHIFTS = {0.08f, 4, 200};

    private Flattening() {}

    /** Overwrites the matrix whose rows follow each other from {@code begin} on. A zero stays, because it may be that of a masked weight. */
    static void apply(float[] values, int begin, int rows, int columns) {
        if (Math.min(rows, columns) > LONGEST) {
            apply(values, begin, rows / 2, columns);
            apply(values, begin + rows / 2 * columns, rows - rows / 2, columns);
        } else if (Math.min(rows, columns) > 1) {
            flatten(values, begin, rows, columns);
        }
    }

    private static void flatten(float[] values, int begin, int rows, int columns) {
        Sums sums = Sums.of(values.length);
        double norm = Math.sqrt(sums.dot(values, values, begin, begin + rows * columns));
        if (!(norm > 0 && Double.isFinite(norm))) {
            return;
        }
        double unit = Math.sqrt(Math.min(rows, columns)) / norm;
        float[][] matrix = new float[rows][columns];
        float[][] transposed = new float[columns][rows];
        for (int row = 0; row < rows; row++) {
            for (int column = 0; column < columns; column++) {
                matrix[row][column] = (float) (unit * values[begin + row * columns + column]);
                transposed[column][row] = matrix[row][column];
            }
        }
        float[][] flat = rows <= columns
                ? product(inverseRoot(product(matrix, transposed)), matrix)
                : product(matrix, inverseRoot(product(transposed, matrix)));
        double squares = 0;
        for (float[] row : flat) {
            squares += sums.dot(row, row, 0, columns);
        }
        double factor = norm / Math.sqrt(squares);
        for (int row = 0; row < rows; row++) {
            for (int column = 0; column < columns; column++) {
                values[begin + row * columns + column] =
                        matrix[row][column] == 0 ? 0 : (float) (factor * flat[row][column]);
            }
        }
    }

    private static float[][] inverseRoot(float[][] gram) {
        float[][] root = new float[gram.length][gram.length];
        for (float shift : SHIFTS) {
            float[][] shifted = new float[gram.length][];
            for (int i = 0; i < gram.length; i++) {
                shifted[i] = gram[i].clone();
                shifted[i][i] += shift;
            }
            invert(shifted);
            for (int i = 0; i < gram.length; i++) {
                add(root[i], (float) Math.sqrt(shift), shifted[i]);
            }
        }
        return root;
    }

    /** Gauss-Jordan elimination in place. A positive definite matrix needs no search for pivots. */
    private static void invert(float[][] matrix) {
        for (int k = 0; k < matrix.length; k++) {
            float pivot = matrix[k][k];
            matrix[k][k] = 1;
            for (int i = 0; i < matrix.length; i++) {
                matrix[k][i] /= pivot;
            }
            for (int i = 0; i < matrix.length; i++) {
                if (i != k) {
                    float factor = matrix[i][k];
                    matrix[i][k] = 0;
                    add(matrix[i], -factor, matrix[k]);
                }
            }
        }
    }

    private static float[][] product(float[][] left, float[][] right) {
        float[][] product = new float[left.length][right[0].length];
        for (int i = 0; i < left.length; i++) {
            int k = 0;
            for (; k + 4 <= right.length; k += 4) {
                addFour(product[i], left[i], right, k);
            }
            for (; k < right.length; k++) {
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

    private static void addFour(float[] sum, float[] factors, float[][] lines, int first) {
        float a = factors[first];
        float b = factors[first + 1];
        float c = factors[first + 2];
        float d = factors[first + 3];
        float[] w = lines[first];
        float[] x = lines[first + 1];
        float[] y = lines[first + 2];
        float[] z = lines[first + 3];
        for (int i = 0; i < sum.length; i++) {
            sum[i] += (a * w[i] + b * x[i]) + (c * y[i] + d * z[i]);
        }
    }
}
