package org.quorumsgd.cpu;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;
import org.quorumsgd.features.SparseRows;

/** Kernels in the JDK's vectors, which run across outputs and never along a sum. */
final class LaneKernels implements Kernels {
    private static final VectorSpecies<Float> LANES = FloatVector.SPECIES_PREFERRED;
    private static final int L = LANES.length();

    /** Whether the processor has the 32 vector registers that a block of four by four needs. */
    private static final boolean WIDE = L == 16;

    private final PlainKernels plain = new PlainKernels();
    private float[] paddedB = new float[0];
    private float[] paddedC = new float[0];

    /** Returns whether the processor has vectors with a fused multiply-add: AVX2 on x86-64, or any 64-bit ARM. */
    static boolean fitProcessor() {
        return L <= PARTIAL_SUMS && (L >= 8 || "aarch64".equals(System.getProperty("os.arch")));
    }

    @Override
    public void multiply(Matrix a, Matrix b, Matrix c) {
        int n = c.columns();
        if (n % L == 0) {
            product(a, b.values(), b.offset(), n, c.values(), c.offset());
            return;
        }
        int padded = n + L - n % L;
        paddedB = paddedB.length < b.rows() * padded ? new float[b.rows() * padded] : paddedB;
        paddedC = paddedC.length < c.rows() * padded ? new float[c.rows() * padded] : paddedC;
        for (int k = 0; k < b.rows(); k++) {
            System.arraycopy(b.values(), b.offset() + k * n, paddedB, k * padded, n);
        }
        product(a, paddedB, 0, padded, paddedC, 0);
        for (int i = 0; i < c.rows(); i++) {
            System.arraycopy(paddedC, i * padded, c.values(), c.offset() + i * n, n);
        }
    }

    /** Computes c = a b in blocks of rows by vectors that stay in registers; n is a multiple of the vectors' length. */
    private static void product(Matrix a, float[] b, int bOffset, int n, float[] c, int cOffset) {
        int whole = a.rows() - a.rows() % 4;
        int j = 0;
        for (; WIDE && j + 4 * L <= n; j += 4 * L) {
            for (int i = 0; i < whole; i += 4) {
                block4x4(a, i, b, bOffset + j, n, c, cOffset + i * n + j);
            }
        }
        for (; j + 2 * L <= n; j += 2 * L) {
            for (int i = 0; i < whole; i += 4) {
                block4x2(a, i, b, bOffset + j, n, c, cOffset + i * n + j);
            }
        }
        for (; j < n; j += L) {
            for (int i = 0; i < whole; i += 4) {
                block4x1(a, i, b, bOffset + j, n, c, cOffset + i * n + j);
            }
        }
        for (int i = whole; i < a.rows(); i++) {
            for (j = 0; j < n; j += L) {
                block1x1(a, i, b, bOffset + j, n, c, cOffset + i * n + j);
            }
        }
    }

    private static void block4x4(Matrix a, int i, float[] b, int bFirst, int n, float[] c, int cAt) {
        float[] x = a.values();
        int rowStride = a.rowStride();
        int step = a.columnStride();
        int aAt = a.offset() + i * a.rowStride();
        int bAt = bFirst;
        FloatVector c00 = FloatVector.zero(LANES);
        FloatVector c01 = FloatVector.zero(LANES);
        FloatVector c02 = FloatVector.zero(LANES);
        FloatVector c03 = FloatVector.zero(LANES);
        FloatVector c10 = FloatVector.zero(LANES);
        FloatVector c11 = FloatVector.zero(LANES);
        FloatVector c12 = FloatVector.zero(LANES);
        FloatVector c13 = FloatVector.zero(LANES);
        FloatVector c20 = FloatVector.zero(LANES);
        FloatVector c21 = FloatVector.zero(LANES);
        FloatVector c22 = FloatVector.zero(LANES);
        FloatVector c23 = FloatVector.zero(LANES);
        FloatVector c30 = FloatVector.zero(LANES);
        FloatVector c31 = FloatVector.zero(LANES);
        FloatVector c32 = FloatVector.zero(LANES);
        FloatVector c33 = FloatVector.zero(LANES);
        for (int k = a.columns(); k > 0; k--, aAt += step, bAt += n) {
            FloatVector b0 = FloatVector.fromArray(LANES, b, bAt);
            FloatVector b1 = FloatVector.fromArray(LANES, b, bAt + L);
            FloatVector b2 = FloatVector.fromArray(LANES, b, bAt + 2 * L);
            FloatVector b3 = FloatVector.fromArray(LANES, b, bAt + 3 * L);
            FloatVector a0 = FloatVector.broadcast(LANES, x[aAt]);
            c00 = a0.fma(b0, c00);
            c01 = a0.fma(b1, c01);
            c02 = a0.fma(b2, c02);
            c03 = a0.fma(b3, c03);
            FloatVector a1 = FloatVector.broadcast(LANES, x[aAt + rowStride]);
            c10 = a1.fma(b0, c10);
            c11 = a1.fma(b1, c11);
            c12 = a1.fma(b2, c12);
            c13 = a1.fma(b3, c13);
            FloatVector a2 = FloatVector.broadcast(LANES, x[aAt + 2 * rowStride]);
            c20 = a2.fma(b0, c20);
            c21 = a2.fma(b1, c21);
            c22 = a2.fma(b2, c22);
            c23 = a2.fma(b3, c23);
            FloatVector a3 = FloatVector.broadcast(LANES, x[aAt + 3 * rowStride]);
            c30 = a3.fma(b0, c30);
            c31 = a3.fma(b1, c31);
            c32 = a3.fma(b2, c32);
            c33 = a3.fma(b3, c33);
        }
        c00.intoArray(c, cAt);
        c01.intoArray(c, cAt + L);
        c02.intoArray(c, cAt + 2 * L);
        c03.intoArray(c, cAt + 3 * L);
        c10.intoArray(c, cAt + n);
        c11.intoArray(c, cAt + n + L);
        c12.intoArray(c, cAt + n + 2 * L);
        c13.intoArray(c, cAt + n + 3 * L);
        c20.intoArray(c, cAt + 2 * n);
        c21.intoArray(c, cAt + 2 * n + L);
        c22.intoArray(c, cAt + 2 * n + 2 * L);
        c23.intoArray(c, cAt + 2 * n + 3 * L);
        c30.intoArray(c, cAt + 3 * n);
        c31.intoArray(c, cAt + 3 * n + L);
        c32.intoArray(c, cAt + 3 * n + 2 * L);
        c33.intoArray(c, cAt + 3 * n + 3 * L);
    }

    private static void block4x2(Matrix a, int i, float[] b, int bFirst, int n, float[] c, int cAt) {
        float[] x = a.values();
        int rowStride = a.rowStride();
        int step = a.columnStride();
        int aAt = a.offset() + i * a.rowStride();
        int bAt = bFirst;
        FloatVector c00 = FloatVector.zero(LANES);
        FloatVector c01 = FloatVector.zero(LANES);
        FloatVector c10 = FloatVector.zero(LANES);
        FloatVector c11 = FloatVector.zero(LANES);
        FloatVector c20 = FloatVector.zero(LANES);
        FloatVector c21 = FloatVector.zero(LANES);
        FloatVector c30 = FloatVector.zero(LANES);
        FloatVector c31 = FloatVector.zero(LANES);
        for (int k = a.columns(); k > 0; k--, aAt += step, bAt += n) {
            FloatVector b0 = FloatVector.fromArray(LANES, b, bAt);
            FloatVector b1 = FloatVector.fromArray(LANES, b, bAt + L);
            FloatVector a0 = FloatVector.broadcast(LANES, x[aAt]);
            c00 = a0.fma(b0, c00);
            c01 = a0.fma(b1, c01);
            FloatVector a1 = FloatVector.broadcast(LANES, x[aAt + rowStride]);
            c10 = a1.fma(b0, c10);
            c11 = a1.fma(b1, c11);
            FloatVector a2 = FloatVector.broadcast(LANES, x[aAt + 2 * rowStride]);
            c20 = a2.fma(b0, c20);
            c21 = a2.fma(b1, c21);
            FloatVector a3 = FloatVector.broadcast(LANES, x[aAt + 3 * rowStride]);
            c30 = a3.fma(b0, c30);
            c31 = a3.fma(b1, c31);
        }
        c00.intoArray(c, cAt);
        c01.intoArray(c, cAt + L);
        c10.intoArray(c, cAt + n);
        c11.intoArray(c, cAt + n + L);
        c20.intoArray(c, cAt + 2 * n);
        c21.intoArray(c, cAt + 2 * n + L);
        c30.intoArray(c, cAt + 3 * n);
        c31.intoArray(c, cAt + 3 * n + L);
    }

    private static void block4x1(Matrix a, int i, float[] b, int bFirst, int n, float[] c, int cAt) {
        float[] x = a.values();
        int rowStride = a.rowStride();
        int step = a.columnStride();
        int aAt = a.offset() + i * a.rowStride();
        int bAt = bFirst;
        FloatVector c00 = FloatVector.zero(LANES);
        FloatVector c10 = FloatVector.zero(LANES);
        FloatVector c20 = FloatVector.zero(LANES);
        FloatVector c30 = FloatVector.zero(LANES);
        for (int k = a.columns(); k > 0; k--, aAt += step, bAt += n) {
            FloatVector b0 = FloatVector.fromArray(LANES, b, bAt);
            FloatVector a0 = FloatVector.broadcast(LANES, x[aAt]);
            c00 = a0.fma(b0, c00);
            FloatVector a1 = FloatVector.broadcast(LANES, x[aAt + rowStride]);
            c10 = a1.fma(b0, c10);
            FloatVector a2 = FloatVector.broadcast(LANES, x[aAt + 2 * rowStride]);
            c20 = a2.fma(b0, c20);
            FloatVector a3 = FloatVector.broadcast(LANES, x[aAt + 3 * rowStride]);
            c30 = a3.fma(b0, c30);
        }
        c00.intoArray(c, cAt);
        c10.intoArray(c, cAt + n);
        c20.intoArray(c, cAt + 2 * n);
        c30.intoArray(c, cAt + 3 * n);
    }

    private static void block1x1(Matrix a, int i, float[] b, int bFirst, int n, float[] c, int cAt) {
        float[] x = a.values();

        int step = a.columnStride();
        int aAt = a.offset() + i * a.rowStride();
        int bAt = bFirst;
        FloatVector c00 = FloatVector.zero(LANES);
        for (int k = a.columns(); k > 0; k--, aAt += step, bAt += n) {
            FloatVector b0 = FloatVector.fromArray(LANES, b, bAt);
            FloatVector a0 = FloatVector.broadcast(LANES, x[aAt]);
            c00 = a0.fma(b0, c00);
        }
        c00.intoArray(c, cAt);
    }

    @Override
    public float dot(float[] x, float[] y, int begin, int end) {
        float[] partial = new float[PARTIAL_SUMS];
        int whole = end - (end - begin) % PARTIAL_SUMS;
        for (int lane = 0; lane < PARTIAL_SUMS; lane += L) {
            FloatVector sum = FloatVector.zero(LANES);
            for (int j = begin + lane; j < whole; j += PARTIAL_SUMS) {
                sum = FloatVector.fromArray(LANES, x, j).fma(FloatVector.fromArray(LANES, y, j), sum);
            }
            sum.intoArray(partial, lane);
        }
        return PlainKernels.finishDot(partial, x, y, whole, end);
    }

    @Override
    public void gather(SparseRows rows, Matrix table, float[] sums) {
        int n = table.columns();
        if (n % L != 0) {
            plain.gather(rows, table, sums);
            return;
        }
        for (int r = 0; r < rows.rows(); r++) {
            int j = 0;
            for (; j + 4 * L <= n; j += 4 * L) {
                gather4(rows, r, table.values(), table.offset() + j, n, sums, r * n + j);
            }
            for (; j < n; j += L) {
                gather1(rows, r, table.values(), table.offset() + j, n, sums, r * n + j);
            }
        }
    }

    private static void gather4(SparseRows rows, int r, float[] table, int first, int n, float[] sums, int sumAt) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector s0 = FloatVector.zero(LANES);
        FloatVector s1 = FloatVector.zero(LANES);
        FloatVector s2 = FloatVector.zero(LANES);
        FloatVector s3 = FloatVector.zero(LANES);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = FloatVector.broadcast(LANES, values[entry]);
            s0 = value.fma(FloatVector.fromArray(LANES, table, at), s0);
            s1 = value.fma(FloatVector.fromArray(LANES, table, at + L), s1);
            s2 = value.fma(FloatVector.fromArray(LANES, table, at + 2 * L), s2);
            s3 = value.fma(FloatVector.fromArray(LANES, table, at + 3 * L), s3);
        }
        s0.intoArray(sums, sumAt);
        s1.intoArray(sums, sumAt + L);
        s2.intoArray(sums, sumAt + 2 * L);
        s3.intoArray(sums, sumAt + 3 * L);
    }

    private static void gather1(SparseRows rows, int r, float[] table, int first, int n, float[] sums, int sumAt) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector s0 = FloatVector.zero(LANES);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = FloatVector.broadcast(LANES, values[entry]);
            s0 = value.fma(FloatVector.fromArray(LANES, table, at), s0);
        }
        s0.intoArray(sums, sumAt);
    }

    @Override
    public void scatter(SparseRows rows, float[] gradients, Matrix table) {
        int n = table.columns();
        if (n % L != 0) {
            plain.scatter(rows, gradients, table);
            return;
        }
        for (int r = 0; r < rows.rows(); r++) {
            int j = 0;
            for (; j + 4 * L <= n; j += 4 * L) {
                scatter4(rows, r, gradients, r * n + j, table.values(), table.offset() + j, n);
            }
            for (; j < n; j += L) {
                scatter1(rows, r, gradients, r * n + j, table.values(), table.offset() + j, n);
            }
        }
    }

    private static void scatter4(SparseRows rows, int r, float[] gradients, int from, float[] table, int first, int n) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector g0 = FloatVector.fromArray(LANES, gradients, from);
        FloatVector g1 = FloatVector.fromArray(LANES, gradients, from + L);
        FloatVector g2 = FloatVector.fromArray(LANES, gradients, from + 2 * L);
        FloatVector g3 = FloatVector.fromArray(LANES, gradients, from + 3 * L);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = FloatVector.broadcast(LANES, values[entry]);
            value.fma(g0, FloatVector.fromArray(LANES, table, at)).intoArray(table, at);
            value.fma(g1, FloatVector.fromArray(LANES, table, at + L)).intoArray(table, at + L);
            value.fma(g2, FloatVector.fromArray(LANES, table, at + 2 * L)).intoArray(table, at + 2 * L);
            value.fma(g3, FloatVector.fromArray(LANES, table, at + 3 * L)).intoArray(table, at + 3 * L);
        }
    }

    private static void scatter1(SparseRows rows, int r, float[] gradients, int from, float[] table, int first, int n) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector g0 = FloatVector.fromArray(LANES, gradients, from);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = FloatVector.broadcast(LANES, values[entry]);
            value.fma(g0, FloatVector.fromArray(LANES, table, at)).intoArray(table, at);
        }
    }
}
