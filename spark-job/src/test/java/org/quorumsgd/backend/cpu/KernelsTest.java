package org.quorumsgd.backend.cpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.rng.UniformRandomProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.random.RandomStreams;

/** Both implementations give the bits of the definition: one chain of fused multiply-adds for each output. */
final class KernelsTest {
    private static final int OFFSET = 3;

    private final UniformRandomProvider random = RandomStreams.ofKey(1);

    static Stream<Kernels> kernels() {
        return Stream.of(new PlainKernels(), new LaneKernels());
    }

    private float[] values(int count) {
        float[] values = new float[count];
        for (int j = 0; j < count; j++) {
            values[j] = random.nextFloat(-1, 1);
        }
        return values;
    }

    private Matrix matrix(int rows, int columns) {
        return Matrix.of(values(OFFSET + rows * columns), OFFSET, rows, columns);
    }

    private static float at(Matrix matrix, int i, int j) {
        return matrix.values()[matrix.offset() + i * matrix.rowStride() + j * matrix.columnStride()];
    }

    @ParameterizedTest
    @MethodSource("kernels")
    void products(Kernels kernels) {
        for (int trial = 0; trial < 30; trial++) {
            int m = random.nextInt(1, 40);
            int inner = random.nextInt(1, 11);
            int n = trial % 3 == 0 ? 16 * random.nextInt(1, 8) : random.nextInt(1, 40);
            Matrix a = trial % 2 == 0 ? matrix(m, inner) : matrix(inner, m).transposed();
            Matrix b = trial % 4 < 2 ? matrix(inner, n) : matrix(n, inner).transposed();
            Matrix c = matrix(m, n);
            float[] expected = c.values().clone();
            for (int cell = 0; cell < m * n; cell++) {
                float sum = 0;
                for (int k = 0; k < inner; k++) {
                    sum = Math.fma(at(a, cell / n, k), at(b, k, cell % n), sum);
                }
                expected[OFFSET + cell] = sum;
            }
            kernels.multiply(a, b, c);
            assertThat(c.values()).as("%d x %d x %d", m, inner, n).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @MethodSource("kernels")
    void lookups(Kernels kernels) {
        for (int width : new int[] {5, 16, 144}) {
            Matrix table = matrix(6, width);
            float[] gradients = values(4 * width);
            float[] sums = new float[4 * width];
            float[] added = table.values().clone();
            SparseRows rows = new SparseRows();
            for (int row = 0; row < 4; row++) {
                for (int entry = 0; entry < 3 * row; entry++) {
                    int index = random.nextInt(6);
                    float value = random.nextFloat();
                    rows.add(index, value);
                    for (int j = 0; j < width; j++) {
                        int cell = OFFSET + index * width + j;
                        sums[row * width + j] = Math.fma(value, table.values()[cell], sums[row * width + j]);
                        added[cell] = Math.fma(value, gradients[row * width + j], added[cell]);
                    }
                }
                rows.endRow();
            }
            float[] gathered = values(4 * width);
            kernels.gather(rows, table, gathered);
            kernels.scatter(rows, gradients, table);
            assertThat(gathered).isEqualTo(sums);
            assertThat(table.values()).isEqualTo(added);
        }
    }

    @ParameterizedTest
    @MethodSource("kernels")
    void elementwiseOperations(Kernels kernels) {
        float[] x = values(40);
        float[] y = values(40);
        x[2] = Float.NaN;
        x[3] = -0f;
        x[36] = 0;
        float[] sums = y.clone();
        float[] masked = y.clone();
        for (int j = 0; j < 37; j++) {
            sums[1 + j] = Math.fma(0.3f, x[OFFSET + j], y[1 + j]);
            masked[j] = x[j] <= 0 ? 0 : y[j];
        }
        float[] found = y.clone();
        kernels.multiplyAdd(0.3f, x, OFFSET, found, 1, found, 1, 37);
        assertThat(found).isEqualTo(sums);
        kernels.zeroUnlessPositive(y, x, 37);
        assertThat(y).isEqualTo(masked);
    }

    @Test
    void innerProducts() {
        float[] x = values(100);
        float[] y = values(100);
        double exact = IntStream.range(OFFSET, 94)
                .mapToDouble(j -> (double) x[j] * y[j])
                .sum();
        assertThat(new LaneKernels().dot(x, OFFSET, y, OFFSET, 91))
                .isEqualTo(new PlainKernels().dot(x, OFFSET, y, OFFSET, 91))
                .isCloseTo((float) exact, within(1e-5f));
    }
}
