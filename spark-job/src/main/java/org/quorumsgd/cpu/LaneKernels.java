package org.quorumsgd.cpu;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;
import org.quorumsgd.features.SparseRows;

/** Kernels in the JDK's vectors, which run across outputs and never along a sum. */
final class LaneKernels implements Kernels {
    private static final VectorSpecies<Float> LANES = FloatVector.SPECIES_PREFERRED;
    private static final int L = LANES.length();

    private final PlainKernels plain = new PlainKernels();
    private final LaneProduct product = new LaneProduct();

    /** Returns whether the processor has vectors with a fused multiply-add: AVX2 on x86-64, or any 64-bit ARM. */
    static boolean fitProcessor() {
        return L <= PARTIAL_SUMS && (L >= 8 || "aarch64".equals(System.getProperty("os.arch")));
    }

    @Override
    public void multiply(Matrix a, Matrix b, Matrix c) {
        product.multiply(a, b, c);
    }

    @Override
    public void multiplyAdd(float a, float[] x, int xAt, float[] y, int yAt, float[] z, int zAt, int n) {
        FloatVector factor = FloatVector.broadcast(LANES, a);
        int j = 0;
        for (; j < n - L + 1; j += L) {
            factor.fma(FloatVector.fromArray(LANES, x, xAt + j), FloatVector.fromArray(LANES, y, yAt + j))
                    .intoArray(z, zAt + j);
        }
        for (; j < n; j++) {
            z[zAt + j] = Math.fma(a, x[xAt + j], y[yAt + j]);
        }
    }

    @Override
    public void zeroUnlessPositive(float[] values, float[] signs, int n) {
        FloatVector zero = FloatVector.zero(LANES);
        int j = 0;
        for (; j < n - L + 1; j += L) {
            FloatVector.fromArray(LANES, values, j)
                    .blend(zero, FloatVector.fromArray(LANES, signs, j).compare(VectorOperators.LE, zero))
                    .intoArray(values, j);
        }
        for (; j < n; j++) {
            values[j] = signs[j] <= 0 ? 0 : values[j];
        }
    }

    @Override
    public float dot(float[] x, int xAt, float[] y, int yAt, int n) {
        float[] partial = new float[PARTIAL_SUMS];
        int whole = n - n % PARTIAL_SUMS;
        for (int lane = 0; lane < PARTIAL_SUMS; lane += L) {
            addProducts(x, xAt + lane, y, yAt + lane, whole, partial, lane);
        }
        return PlainKernels.finishDot(partial, x, xAt + whole, y, yAt + whole, n - whole);
    }

    private static void addProducts(float[] x, int xAt, float[] y, int yAt, int n, float[] partial, int lane) {
        FloatVector sum = FloatVector.zero(LANES);
        for (int j = 0; j < n; j += PARTIAL_SUMS) {
            sum = FloatVector.fromArray(LANES, x, xAt + j).fma(FloatVector.fromArray(LANES, y, yAt + j), sum);
        }
        sum.intoArray(partial, lane);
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
            for (; j + 8 * L <= n; j += 8 * L) {
                gather8(rows, r, table.values(), table.offset() + j, n, sums, r * n + j);
            }
            for (; j < n; j += L) {
                gather1(rows, r, table.values(), table.offset() + j, n, sums, r * n + j);
            }
        }
    }

    private static void gather8(SparseRows rows, int r, float[] table, int first, int n, float[] sums, int sumAt) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector s0 = FloatVector.zero(LANES);
        FloatVector s1 = FloatVector.zero(LANES);
        FloatVector s2 = FloatVector.zero(LANES);
        FloatVector s3 = FloatVector.zero(LANES);
        FloatVector s4 = FloatVector.zero(LANES);
        FloatVector s5 = FloatVector.zero(LANES);
        FloatVector s6 = FloatVector.zero(LANES);
        FloatVector s7 = FloatVector.zero(LANES);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = FloatVector.broadcast(LANES, values[entry]);
            s0 = value.fma(FloatVector.fromArray(LANES, table, at), s0);
            s1 = value.fma(FloatVector.fromArray(LANES, table, at + L), s1);
            s2 = value.fma(FloatVector.fromArray(LANES, table, at + 2 * L), s2);
            s3 = value.fma(FloatVector.fromArray(LANES, table, at + 3 * L), s3);
            s4 = value.fma(FloatVector.fromArray(LANES, table, at + 4 * L), s4);
            s5 = value.fma(FloatVector.fromArray(LANES, table, at + 5 * L), s5);
            s6 = value.fma(FloatVector.fromArray(LANES, table, at + 6 * L), s6);
            s7 = value.fma(FloatVector.fromArray(LANES, table, at + 7 * L), s7);
        }
        s0.intoArray(sums, sumAt);
        s1.intoArray(sums, sumAt + L);
        s2.intoArray(sums, sumAt + 2 * L);
        s3.intoArray(sums, sumAt + 3 * L);
        s4.intoArray(sums, sumAt + 4 * L);
        s5.intoArray(sums, sumAt + 5 * L);
        s6.intoArray(sums, sumAt + 6 * L);
        s7.intoArray(sums, sumAt + 7 * L);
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
            for (; j + 8 * L <= n; j += 8 * L) {
                scatter8(rows, r, gradients, r * n + j, table.values(), table.offset() + j, n);
            }
            for (; j < n; j += L) {
                scatter1(rows, r, gradients, r * n + j, table.values(), table.offset() + j, n);
            }
        }
    }

    private static void scatter8(SparseRows rows, int r, float[] gradients, int from, float[] table, int first, int n) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector g0 = FloatVector.fromArray(LANES, gradients, from);
        FloatVector g1 = FloatVector.fromArray(LANES, gradients, from + L);
        FloatVector g2 = FloatVector.fromArray(LANES, gradients, from + 2 * L);
        FloatVector g3 = FloatVector.fromArray(LANES, gradients, from + 3 * L);
        FloatVector g4 = FloatVector.fromArray(LANES, gradients, from + 4 * L);
        FloatVector g5 = FloatVector.fromArray(LANES, gradients, from + 5 * L);
        FloatVector g6 = FloatVector.fromArray(LANES, gradients, from + 6 * L);
        FloatVector g7 = FloatVector.fromArray(LANES, gradients, from + 7 * L);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = FloatVector.broadcast(LANES, values[entry]);
            value.fma(g0, FloatVector.fromArray(LANES, table, at)).intoArray(table, at);
            value.fma(g1, FloatVector.fromArray(LANES, table, at + L)).intoArray(table, at + L);
            value.fma(g2, FloatVector.fromArray(LANES, table, at + 2 * L)).intoArray(table, at + 2 * L);
            value.fma(g3, FloatVector.fromArray(LANES, table, at + 3 * L)).intoArray(table, at + 3 * L);
            value.fma(g4, FloatVector.fromArray(LANES, table, at + 4 * L)).intoArray(table, at + 4 * L);
            value.fma(g5, FloatVector.fromArray(LANES, table, at + 5 * L)).intoArray(table, at + 5 * L);
            value.fma(g6, FloatVector.fromArray(LANES, table, at + 6 * L)).intoArray(table, at + 6 * L);
            value.fma(g7, FloatVector.fromArray(LANES, table, at + 7 * L)).intoArray(table, at + 7 * L);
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
