package org.quorumsgd.compress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;

final class CompressionTest {
    @Test
    void bfloat16RoundsToTheNearestAndTiesToEven() {
        assertThat(told(Quantizer.BFLOAT16, 1, 257, 259, -257.1f, 0, 0x1p-120f))
                .containsExactly(256, 260, -258, 0, 0x1p-120f);
    }

    @Test
    void int8HasAStepOfItsOwnForEachBlock() {
        float[] x = new float[515];
        System.arraycopy(new float[] {5, -254, 127, 0.6f, 2.5f}, 0, x, 254, 5);
        x[514] = 190 * Float.MIN_VALUE;

        float[] told = told(Quantizer.INT8, 1, x);

        assertThat(Arrays.copyOfRange(told, 254, 259)).containsExactly(4, -254, 127, 1, 2);
        assertThat(told).endsWith(0, 0, 0);
    }

    @Test
    void topKKeepsTheLargestAndOfEqualOnesTheFirst() {
        assertThat(told(Quantizer.FLOAT32, 0.5, 2, 1, -2, 2, -3, 0)).containsExactly(2, 0, -2, 0, -3, 0);
        assertThat(told(Quantizer.FLOAT32, 1e-9, 1, 2)).containsExactly(0, 2);
        assertThat(told(Quantizer.INT8, 0.5, 0, 0, 0)).containsOnly(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 655, 65_535})
    void selectionAgreesWithSorting(int k) {
        float[] x = normal(65_536);
        int[] sorted = IntStream.range(0, x.length)
                .boxed()
                .sorted(Comparator.comparing(j -> -Math.abs(x[j])))
                .limit(k)
                .mapToInt(j -> j)
                .sorted()
                .toArray();

        assertThat(TopK.indices(x, k)).isEqualTo(sorted);
    }

    /** The largest tenth of normal numbers has 0.439 of their squares. */
    @ParameterizedTest
    @CsvSource({"BFLOAT16, 1, 2, 0", "INT8, 1, 1.0156, 0", "FLOAT32, 0.1, 0.6, 0.561", "INT8, 0.1, 0.3016, 0.561"})
    void aLongMessageHasItsBytesAndItsError(Quantizer quantizer, double share, double bytesEach, double squareLeft) {
        float[] x = normal(Slices.LENGTH + 70_001);
        Compression compression = new Compression(quantizer, share);

        long bytes = Arrays.stream(compression.message(x, new float[x.length]))
                .mapToLong(part -> part.length)
                .sum();

        assertThat(bytes).isEqualTo(compression.bytes(x.length));
        assertThat((double) bytes / x.length).isCloseTo(bytesEach, within(1e-3));
        assertThat(HeapVector.owning(x).squaredDistance(HeapVector.owning(told(quantizer, share, x))) / x.length)
                .isCloseTo(squareLeft, within(1e-4 + 0.01 * squareLeft));
    }

    private static float[] told(Quantizer quantizer, double share, float... x) {
        Compression compression = new Compression(quantizer, share);
        float[] zeros = new float[x.length];
        return compression.received(zeros, compression.message(x, zeros));
    }

    private static float[] normal(int length) {
        Random random = new Random(1);
        float[] x = new float[length];
        for (int j = 0; j < length; j++) {
            x[j] = (float) random.nextGaussian();
        }
        return x;
    }
}
