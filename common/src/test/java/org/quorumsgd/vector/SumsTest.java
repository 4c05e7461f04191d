package org.quorumsgd.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SumsTest {
    private static final int LENGTH = 1500;
    private final Sums lanes = new LaneSums();
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void vectorsSumToTheBitsOfTheLoopsOverAnyRange() {
        float[] x = ofAllSizes();
        float[] y = ofAllSizes();
        for (int begin = 0; begin < 6; begin++) {
            for (int end = -3; end <= LENGTH; end += end < 12 ? 1 : 31) {
                assertThat(lanes.dot(x, y, begin, end)).isEqualTo(PlainSums.LOOPS.dot(x, y, begin, end));
                assertThat(lanes.squaredDistance(x, y, begin, end))
                        .isEqualTo(PlainSums.LOOPS.squaredDistance(x, y, begin, end));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void distancesSummedThroughWindowsMatchThePlainLoops(int agents) {
        List<float[]> x = Stream.generate(this::ofAllSizes).limit(agents).toList();
        float[] y = ofAllSizes();
        for (Sums sums : List.of(lanes, PlainSums.LOOPS)) {
            double[][] partial = new double[agents][Sums.LANES];
            sums.addSquaredDistances(windows(x, 1, 521), y, 1, 521, partial);
            sums.addSquaredDistances(windows(x, 521, LENGTH), y, 521, LENGTH, partial);

            for (int i = 0; i < agents; i++) {
                assertThat(Sums.total(partial[i])).isEqualTo(inTheOrderOfTheContract(x.get(i), y));
            }
        }
    }

    /** From coordinate 1, which leaves three last ones. */
    private static double inTheOrderOfTheContract(float[] x, float[] y) {
        double[] s = new double[4];
        for (int j = 1; j < LENGTH; j++) {
            double d = (double) x[j] - y[j];
            s[j < LENGTH - 3 ? (j - 1) % 4 : 0] += d * d;
        }
        return (s[0] + s[1]) + (s[2] + s[3]);
    }

    private static Window[] windows(List<float[]> x, int begin, int end) {
        return x.stream()
                .map(each -> new Window(Arrays.copyOfRange(each, begin, end), -begin))
                .toArray(Window[]::new);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 11})
    void meansMatchThePlainLoops(int agents) {
        List<float[]> x = Stream.generate(this::ofAllSizes).limit(agents).toList();
        x.forEach(each -> each[2] = -0f);
        x.get(0)[3] = Float.NaN;
        x.get(0)[4] = 1e30f; // which swallows all that is added before it is taken away
        x.get(agents / 2)[4] = -1e30f;
        float[] expected = new float[LENGTH];
        float[] actual = new float[LENGTH];

        PlainSums.LOOPS.mean(windows(x, 0, LENGTH), expected, 1, LENGTH - 1);
        lanes.mean(windows(x, 1, LENGTH - 1), actual, 1, LENGTH - 1);

        assertThat(HeapVector.owning(actual)).isEqualTo(HeapVector.owning(expected));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void undilutedMeansMatchThePlainLoops(int agents) {
        float[][] x = Stream.generate(this::ofAllSizes).limit(agents).toArray(float[][]::new);
        float[] start = ofAllSizes();
        for (int i = 0; i < agents; i++) {
            System.arraycopy(start, 10, x[i], 10, 20 * (i + 1));
        }
        x[0][3] = Float.NaN;
        x[0][4] = Float.POSITIVE_INFINITY;
        float[] expected = ofAllSizes();
        float[] actual = expected.clone();

        PlainSums.LOOPS.undilutedMean(x, start, expected, 1, LENGTH - 1);
        lanes.undilutedMean(x, start, actual, 1, LENGTH - 1);

        assertThat(HeapVector.owning(actual)).isEqualTo(HeapVector.owning(expected));
    }

    private float[] ofAllSizes() {
        float[] values = new float[LENGTH];
        for (int j = 0; j < LENGTH; j++) {
            values[j] = (float) Math.scalb(random.nextDouble(-1, 1), random.nextInt(-12, 12));
        }
        return values;
    }
}
