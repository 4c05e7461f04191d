package org.quorumsgd.backend.cpu;

import java.util.Arrays;
import org.quorumsgd.model.features.SparseRows;

/** Plain loops. Rows are copied into arrays of their own, because the compiler vectorizes only loops in which all arrays have one index. */
final class PlainKernels implements Kernels {
    /** A product with fewer columns is computed transposed, so that its loops are long. */
    private static final int NARROW = 16;

    private float[][] rowsOfB = new float[0][];
    private float[] sum = new float[0];
    private float[] row = new float[0];

    @Override
    public void multiply(Matrix a, Matrix b, Matrix c) {
        if (c.columns() < NARROW && c.rows() > c.columns()) {
            product(b.transposed(), a.transposed(), c.transposed());
        } else {
            product(a, b, c);
        }
    }

    private void product(Matrix a, Matrix b, Matrix c) {
        int inner = b.rows();
        int n = b.columns();
        reserve(inner, n);
        for (int k = 0; k < inner; k++) {
            copy(b.values(), b.offset() + k * b.rowStride(), b.columnStride(), rowsOfB[k], 0, 1, n);
        }
        float[] x = a.values();
        int step = a.columnStride();
        for (int i = 0; i < c.rows(); i++) {
            Arrays.fill(sum, 0, n, 0);
            int at = a.offset() + i * a.rowStride();
            int k = 0;
            for (; k + 4 <= inner; k += 4, at += 4 * step) {
                addFour(x[at], x[at + step], x[at + 2 * step], x[at + 3 * step], k, n);
            }
            for (; k < inner; k++, at += step) {
                add(x[at], rowsOfB[k], sum, n);
            }
            copy(sum, 0, 1, c.values(), c.offset() + i * c.rowStride(), c.columnStride(), n);
        }
    }

    private void addFour(float a0, float a1, float a2, float a3, int k, int n) {
        float[] y = sum;
        float[] b0 = rowsOfB[k];
        float[] b1 = rowsOfB[k + 1];
        float[] b2 = rowsOfB[k + 2];
        float[] b3 = rowsOfB[k + 3];
        for (int j = 0; j < n; j++) {
            y[j] = Math.fma(a3, b3[j], Math.fma(a2, b2[j], Math.fma(a1, b1[j], Math.fma(a0, b0[j], y[j]))));
        }
    }

    private static void add(float a, float[] x, float[] y, int n) {
        for (int j = 0; j < n; j++) {
            y[j] = Math.fma(a, x[j], y[j]);
        }
    }

    private static void copy(float[] from, int fromAt, int fromStep, float[] to, int toAt, int toStep, int n) {
        if (fromStep == 1 && toStep == 1) {
            System.arraycopy(from, fromAt, to, toAt, n);
            return;
        }
        for (int j = 0; j < n; j++) {
            to[toAt + j * toStep] = from[fromAt + j * fromStep];
        }
    }

    @Override
    public void multiplyAdd(float a, float[] x, int xAt, float[] y, int yAt, float[] z, int zAt, int n) {
        reserve(0, n);
        System.arraycopy(x, xAt, row, 0, n);
        System.arraycopy(y, yAt, sum, 0, n);
        add(a, row, sum, n);
        System.arraycopy(sum, 0, z, zAt, n);
    }

    @Override
    public void zeroUnlessPositive(float[] values, float[] signs, int n) {
        for (int j = 0; j < n; j++) {
            // A mask, because a branch would be mispredicted half of the time.
            int kept = signs[j] <= 0 ? 0 : -1;
            values[j] = Float.intBitsToFloat(Float.floatToRawIntBits(values[j]) & kept);
        }
    }

    @Override
    public float dot(float[] x, int xAt, float[] y, int yAt, int n) {
        return finishDot(new float[PARTIAL_SUMS], x, xAt, y, yAt, n);
    }

    /** Adds the remaining n terms to the partial sums of {@link #dot} and returns their total. */
    static float finishDot(float[] partial, float[] x, int xAt, float[] y, int yAt, int n) {
        for (int j = 0; j < n; j++) {
            int lane = j & PARTIAL_SUMS - 1;
            partial[lane] = Math.fma(x[xAt + j], y[yAt + j], partial[lane]);
        }
        float total = 0;
        for (float sum : partial) {
            total += sum;
        }
        return total;
    }

    @Override
    public void gather(SparseRows rows, Matrix table, float[] sums) {
        int n = table.columns();
        reserve(0, n);
        for (int r = 0; r < rows.rows(); r++) {
            Arrays.fill(sum, 0, n, 0);
            for (int entry = rows.begin(r); entry < rows.begin(r + 1); entry++) {
                System.arraycopy(table.values(), table.offset() + rows.indices()[entry] * n, row, 0, n);
                add(rows.values()[entry], row, sum, n);
            }
            System.arraycopy(sum, 0, sums, r * n, n);
        }
    }

    @Override
    public void scatter(SparseRows rows, float[] gradients, Matrix table) {
        int n = table.columns();
        reserve(0, n);
        for (int r = 0; r < rows.rows(); r++) {
            System.arraycopy(gradients, r * n, row, 0, n);
            for (int entry = rows.begin(r); entry < rows.begin(r + 1); entry++) {
                int at = table.offset() + rows.indices()[entry] * n;
                System.arraycopy(table.values(), at, sum, 0, n);
                add(rows.values()[entry], row, sum, n);
                System.arraycopy(sum, 0, table.values(), at, n);
            }
        }
    }

    private void reserve(int rows, int columns) {
        if (sum.length < columns) {
            sum = new float[columns];
            row = new float[columns];
        }
        if (rowsOfB.length < rows) {
            rowsOfB = Arrays.copyOf(rowsOfB, rows);
        }
        for (int k = 0; k < rows; k++) {
            if (rowsOfB[k] == null || rowsOfB[k].length < columns) {
                rowsOfB[k] = new float[columns];
            }
        }
    }
}
