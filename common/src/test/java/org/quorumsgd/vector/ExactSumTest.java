package org.quorumsgd.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExactSumTest {
    @Test
    void noOrderLosesATerm() {
        List<Double> terms = new ArrayList<>(List.of(1e100, 1.0, -1e100, 0x1p-53, 0x1p-200));
        for (int turn = 0; turn < terms.size(); turn++) {
            Collections.rotate(terms, 1);

            // Just beyond half way between two doubles.
            assertThat(terms.stream()
                            .map(ExactSum::of)
                            .reduce(ExactSum.of(0), (a, b) -> a.plus(b))
                            .value())
                    .isEqualTo(Math.nextUp(1.0));
        }
    }

    @Test
    void whatIsNotFiniteStaysSo() {
        assertThat(ExactSum.of(1).plus(ExactSum.of(Double.POSITIVE_INFINITY)).value())
                .isInfinite();
        assertThat(ExactSum.of(Double.NaN).plus(ExactSum.of(1)).value()).isNaN();
    }

    @Test
    void slicesCoverEachCoordinateOnce() {
        for (int n : new int[] {0, 1, Slices.LENGTH, Slices.LENGTH + 1, Integer.MAX_VALUE}) {
            assertThat(Slices.sum(n, (begin, end) -> end - begin).value()).isEqualTo(n);
        }
    }

    @Test
    void sumsAreRoundedAsThoseOfBigDecimalsAre() {
        java.util.SplittableRandom random = new java.util.SplittableRandom(1);
        for (int sample = 0; sample < 20_000; sample++) {
            ExactSum[] halves = {ExactSum.of(0), ExactSum.of(0)};
            BigDecimal exact = BigDecimal.ZERO;
            for (int i = 0; i < 6; i++) { // Few bits, 53 places apart, make many ties.
                double term = Math.scalb(
                        sample % 2 == 0 ? random.nextInt(-3, 4) : random.nextDouble(-1, 1), -53 * random.nextInt(3));
                halves[i % 2] = halves[i % 2].plus(ExactSum.of(term));
                exact = exact.add(new BigDecimal(term));
            }
            assertThat(halves[0].plus(halves[1]).value()).isEqualTo(exact.doubleValue());
        }
    }
}
