package org.quorumsgd.backend.torch.winograd;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Winograd's minimal filter F(4, k) in one dimension (Lavin and Gray 2016). It computes the four outputs y_i = sum_j w_j
 * x_(i + j) of a kernel of k weights with n = k + 3 multiplications:
 *
 * <pre>y = A' [(G w) * (B' x)]</pre>
 *
 * <p>Here ' transposes and * multiplies element by element. The matrices are those of Toom and Cook: A, [n, 4], and G, [n, k], evaluate
 * polynomials at n - 1 points and at infinity, and B', [n, n], holds the Lagrange polynomials of those points.
 */
final class MinimalFilter {
    static final int OUTPUTS = 4;

    private final int kernel;
    private final double[] points;

    /** Points near 1 keep rounding errors small, and pairs of opposite sign put zeros into B. */
    MinimalFilter(int kernel) {
        this.kernel = kernel;
        this.points = switch (kernel) {
            case 3 -> new double[] {0, 0.75, -0.75, 1.5, -1.5};
            case 5 -> new double[] {0, 0.5, -0.5, 1, -1, 2, -2};
            default -> throw new IllegalArgumentException("Invalid kernel: " + kernel + " (expected 3 or 5)");
        };
    }

    static boolean exists(int kernel) {
        return kernel == 3 || kernel == 5;
    }

    /** Returns n. */
    int size() {
        return points.length + 1;
    }

    /** Returns A. */
    double[][] ofOutputs() {
        return powers(OUTPUTS);
    }

    /** Returns G. It takes the denominators of the Lagrange polynomials, so that A and B are exact in single precision. */
    double[][] ofWeights() {
        double[][] rows = powers(kernel);
        for (int row = 0; row < points.length; row++) {
            double point = points[row];
            double denominator =
                    Arrays.stream(pointsExcept(row)).reduce(1, (product, other) -> product * (point - other));
            rows[row] =
                    Arrays.stream(rows[row]).map(power -> power / denominator).toArray();
        }
        return rows;
    }

    /** Returns B'. A row has the coefficients of the monic polynomial whose roots are all other finite points, the constant first. */
    double[][] ofInputs() {
        double[][] rows = new double[size()][size()];
        for (int row = 0; row < size(); row++) {
            double[] coefficients = rows[row];
            coefficients[0] = 1;
            for (double root : pointsExcept(row)) {
                for (int degree = size() - 1; degree >= 0; degree--) {
                    coefficients[degree] = (degree == 0 ? 0 : coefficients[degree - 1]) - root * coefficients[degree];
                }
            }
        }
        return rows;
    }

    private double[] pointsExcept(int row) {
        return IntStream.range(0, points.length)
                .filter(i -> i != row)
                .mapToDouble(i -> points[i])
                .toArray();
    }

    private double[][] powers(int count) {
        double[][] rows = new double[size()][count];
        for (int row = 0; row < points.length; row++) {
            for (int degree = 0; degree < count; degree++) {
                rows[row][degree] = StrictMath.pow(points[row], degree);
            }
        }
        rows[points.length][count - 1] = 1;
        return rows;
    }
}
