package org.quorumsgd.backend.cpu;

import static org.quorumsgd.backend.cpu.Lanes.L;
import static org.quorumsgd.backend.cpu.Lanes.all;
import static org.quorumsgd.backend.cpu.Lanes.load;
import static org.quorumsgd.backend.cpu.Lanes.store;

import java.util.Arrays;
import jdk.incubator.vector.FloatVector;

/**
 * Matrix products in blocks of four rows by two vectors, which stay in registers. The operands are first copied into panels whose strides
 * are constants, because the compiler then removes the checks of the arrays' bounds from the inner loop (after Goto &amp; van de Geijn 2008).
 */
final class LaneProduct {
    private static final int PANEL = 2 * L;
    private static final int ROWS = 4;

    /** So many rows of a and c stay in the first-level cache while all panels of b pass by. */
    private static final int STRIP = 32;

    private final float[] edge = new float[ROWS * PANEL];
    private float[] panelsOfA = new float[0];
    private float[] panelsOfB = new float[0];

    /** Computes c = a b; see {@link Kernels#multiply}. */
    void multiply(Matrix a, Matrix b, Matrix c) {

        // Rows that lie in memory as they are read need no panels, unless their last block is incomplete.
        int direct = a.columnStride() == 1 ? a.rows() - a.rows() % ROWS : 0;
        panelsOfA = packed(a.transposed(), direct, panelsOfA);
        panelsOfB = packed(b, 0, panelsOfB);
        for (int strip = 0; strip < a.rows(); strip += STRIP) {
            for (int j = 0; j < c.columns(); j += PANEL) {
                for (int i = strip; i < Math.min(strip + STRIP, a.rows()); i += ROWS) {
                    block(a, i, direct, j, c);
                }
            }
        }
    }

    private void block(Matrix a, int i, int direct, int j, Matrix c) {
        int inner = a.columns();
        int n = c.columns();
        int at = c.offset() + i * n + j;
        boolean whole = i + ROWS <= c.rows() && j + PANEL <= n;
        float[] to = whole ? c.values() : edge;
        int toAt = whole ? at : 0;
        int stride = whole ? n : PANEL;
        if (i < direct) {
            ofRows(
                    a.values(),
                    a.offset() + i * a.rowStride(),
                    a.rowStride(),
                    panelsOfB,
                    j * inner,
                    inner,
                    to,
                    toAt,
                    stride);
        } else {
            int within = (i - direct) % PANEL;
            ofPanel(panelsOfA, (i - direct - within) * inner + within, panelsOfB, j * inner, inner, to, toAt, stride);
        }
        for (int r = 0; !whole && r < Math.min(ROWS, c.rows() - i); r++) {
            System.arraycopy(edge, r * PANEL, c.values(), at + r * n, Math.min(PANEL, n - j));
        }
    }

    /** Returns the panels of the columns from {@code first} on, in the given array if it has room. */
    private static float[] packed(Matrix matrix, int first, float[] room) {
        float[] panels = Step.reserved(room, (matrix.columns() - first + PANEL - 1) / PANEL * PANEL * matrix.rows());
        for (int j = first; j < matrix.columns(); j += PANEL) {
            pack(matrix, j, panels, (j - first) * matrix.rows());
        }
        return panels;
    }

    /** Copies {@link #PANEL} columns from {@code first} on, row by row, with zeros for those that the matrix lacks. */
    private static void pack(Matrix matrix, int first, float[] panel, int at) {
        int width = Math.min(PANEL, matrix.columns() - first);
        int from = matrix.offset() + first * matrix.columnStride();
        if (width == PANEL && matrix.columnStride() == 1) {
            copyRows(matrix.values(), from, matrix.rowStride(), matrix.rows(), panel, at);
            return;
        }
        if (width < PANEL) {
            Arrays.fill(panel, at, at + matrix.rows() * PANEL, 0);
        }
        for (int j = 0; j < width; j++) {
            copyColumn(
                    matrix.values(),
                    from + j * matrix.columnStride(),
                    matrix.rowStride(),
                    matrix.rows(),
                    panel,
                    at + j);
        }
    }

    private static void copyRows(float[] x, int from, int stride, int rows, float[] panel, int at) {
        for (int k = 0; k < rows; k++) {
            store(load(x, from + k * stride), panel, at + k * PANEL);
            store(load(x, from + k * stride + L), panel, at + k * PANEL + L);
        }
    }

    private static void copyColumn(float[] x, int from, int stride, int rows, float[] panel, int at) {
        for (int k = 0; k < rows; k++) {
            panel[at + k * PANEL] = x[from + k * stride];
        }
    }

    /** Computes a block from four rows of a that begin {@code stride} apart. Vectors stay in registers only within one method. */
    private static void ofRows(
            float[] a, int aAt, int stride, float[] b, int bAt, int inner, float[] c, int cAt, int n) {
        FloatVector c00 = all(0);
        FloatVector c01 = all(0);
        FloatVector c10 = all(0);
        FloatVector c11 = all(0);
        FloatVector c20 = all(0);
        FloatVector c21 = all(0);
        FloatVector c30 = all(0);
        FloatVector c31 = all(0);
        for (int k = 0; k < inner; k++) {
            FloatVector b0 = load(b, bAt + k * PANEL);
            FloatVector b1 = load(b, bAt + k * PANEL + L);
            FloatVector a0 = all(a[aAt + k]);
            c00 = a0.fma(b0, c00);
            c01 = a0.fma(b1, c01);
            FloatVector a1 = all(a[aAt + stride + k]);
            c10 = a1.fma(b0, c10);
            c11 = a1.fma(b1, c11);
            FloatVector a2 = all(a[aAt + 2 * stride + k]);
            c20 = a2.fma(b0, c20);
            c21 = a2.fma(b1, c21);
            FloatVector a3 = all(a[aAt + 3 * stride + k]);
            c30 = a3.fma(b0, c30);
            c31 = a3.fma(b1, c31);
        }
        store(c00, c, cAt);
        store(c01, c, cAt + L);
        store(c10, c, cAt + n);
        store(c11, c, cAt + n + L);
        store(c20, c, cAt + 2 * n);
        store(c21, c, cAt + 2 * n + L);
        store(c30, c, cAt + 3 * n);
        store(c31, c, cAt + 3 * n + L);
    }

    /** Computes a block from four neighbouring columns of a panel of a's transpose. */
    private static void ofPanel(float[] a, int aAt, float[] b, int bAt, int inner, float[] c, int cAt, int n) {
        FloatVector c00 = all(0);
        FloatVector c01 = all(0);
        FloatVector c10 = all(0);
        FloatVector c11 = all(0);
        FloatVector c20 = all(0);
        FloatVector c21 = all(0);
        FloatVector c30 = all(0);
        FloatVector c31 = all(0);
        for (int k = 0; k < inner; k++) {
            FloatVector b0 = load(b, bAt + k * PANEL);
            FloatVector b1 = load(b, bAt + k * PANEL + L);
            FloatVector a0 = all(a[aAt + k * PANEL]);
            c00 = a0.fma(b0, c00);
            c01 = a0.fma(b1, c01);
            FloatVector a1 = all(a[aAt + k * PANEL + 1]);
            c10 = a1.fma(b0, c10);
            c11 = a1.fma(b1, c11);
            FloatVector a2 = all(a[aAt + k * PANEL + 2]);
            c20 = a2.fma(b0, c20);
            c21 = a2.fma(b1, c21);
            FloatVector a3 = all(a[aAt + k * PANEL + 3]);
            c30 = a3.fma(b0, c30);
            c31 = a3.fma(b1, c31);
        }
        store(c00, c, cAt);
        store(c01, c, cAt + L);
        store(c10, c, cAt + n);
        store(c11, c, cAt + n + L);
        store(c20, c, cAt + 2 * n);
        store(c21, c, cAt + 2 * n + L);
        store(c30, c, cAt + 3 * n);
        store(c31, c, cAt + 3 * n + L);
    }
}
