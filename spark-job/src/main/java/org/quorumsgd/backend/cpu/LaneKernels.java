package org.quorumsgd.backend.cpu;

import static org.quorumsgd.backend.cpu.Lanes.L;
import static org.quorumsgd.backend.cpu.Lanes.all;
import static org.quorumsgd.backend.cpu.Lanes.load;
import static org.quorumsgd.backend.cpu.Lanes.store;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import org.quorumsgd.model.features.SparseRows;

/** Kernels in the JDK's vectors, which run across outputs and never along a sum. */
final class LaneKernels implements Kernels {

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
        FloatVector factor = all(a);
        int j = 0;
        for (; j < n - L + 1; j += L) {
            store(factor.fma(load(x, xAt + j), load(y, yAt + j)), z, zAt + j);
        }
        for (; j < n; j++) {
            z[zAt + j] = Math.fma(a, x[xAt + j], y[yAt + j]);
        }
    }

    @Override
    public void zeroUnlessPositive(float[] values, float[] signs, int n) {
        FloatVector zero = all(0);
        int j = 0;
        for (; j < n - L + 1; j += L) {
            store(load(values, j).blend(zero, load(signs, j).compare(VectorOperators.LE, zero)), values, j);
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
        FloatVector sum = all(0);
        for (int j = 0; j < n; j += PARTIAL_SUMS) {
            sum = load(x, xAt + j).fma(load(y, yAt + j), sum);
        }
        store(sum, partial, lane);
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
        FloatVector s0 = all(0);
        FloatVector s1 = all(0);
        FloatVector s2 = all(0);
        FloatVector s3 = all(0);
        FloatVector s4 = all(0);
        FloatVector s5 = all(0);
        FloatVector s6 = all(0);
        FloatVector s7 = all(0);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = all(values[entry]);
            s0 = value.fma(load(table, at), s0);
            s1 = value.fma(load(table, at + L), s1);
            s2 = value.fma(load(table, at + 2 * L), s2);
            s3 = value.fma(load(table, at + 3 * L), s3);
            s4 = value.fma(load(table, at + 4 * L), s4);
            s5 = value.fma(load(table, at + 5 * L), s5);
            s6 = value.fma(load(table, at + 6 * L), s6);
            s7 = value.fma(load(table, at + 7 * L), s7);
        }
        store(s0, sums, sumAt);
        store(s1, sums, sumAt + L);
        store(s2, sums, sumAt + 2 * L);
        store(s3, sums, sumAt + 3 * L);
        store(s4, sums, sumAt + 4 * L);
        store(s5, sums, sumAt + 5 * L);
        store(s6, sums, sumAt + 6 * L);
        store(s7, sums, sumAt + 7 * L);
    }

    private static void gather1(SparseRows rows, int r, float[] table, int first, int n, float[] sums, int sumAt) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector s0 = all(0);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = all(values[entry]);
            s0 = value.fma(load(table, at), s0);
        }
        store(s0, sums, sumAt);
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
        FloatVector g0 = load(gradients, from);
        FloatVector g1 = load(gradients, from + L);
        FloatVector g2 = load(gradients, from + 2 * L);
        FloatVector g3 = load(gradients, from + 3 * L);
        FloatVector g4 = load(gradients, from + 4 * L);
        FloatVector g5 = load(gradients, from + 5 * L);
        FloatVector g6 = load(gradients, from + 6 * L);
        FloatVector g7 = load(gradients, from + 7 * L);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = all(values[entry]);
            store(value.fma(g0, load(table, at)), table, at);
            store(value.fma(g1, load(table, at + L)), table, at + L);
            store(value.fma(g2, load(table, at + 2 * L)), table, at + 2 * L);
            store(value.fma(g3, load(table, at + 3 * L)), table, at + 3 * L);
            store(value.fma(g4, load(table, at + 4 * L)), table, at + 4 * L);
            store(value.fma(g5, load(table, at + 5 * L)), table, at + 5 * L);
            store(value.fma(g6, load(table, at + 6 * L)), table, at + 6 * L);
            store(value.fma(g7, load(table, at + 7 * L)), table, at + 7 * L);
        }
    }

    private static void scatter1(SparseRows rows, int r, float[] gradients, int from, float[] table, int first, int n) {
        int[] indices = rows.indices();
        float[] values = rows.values();
        FloatVector g0 = load(gradients, from);
        for (int entry = rows.begin(r), end = rows.begin(r + 1); entry < end; entry++) {
            int at = first + indices[entry] * n;
            FloatVector value = all(values[entry]);
            store(value.fma(g0, load(table, at)), table, at);
        }
    }
}
