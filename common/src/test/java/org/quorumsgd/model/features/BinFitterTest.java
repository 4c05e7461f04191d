package org.quorumsgd.model.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

final class BinFitterTest {
    private static BinnedNumber fit(float[] values) {
        return BinFitter.fit(0, CalendarPart.NONE, values, 4).orElseThrow();
    }

    private static float[] values(int count, IntToDoubleFunction value) {
        float[] values = new float[count];
        for (int i = 0; i < count; i++) {
            values[i] = (float) value.applyAsDouble(i);
        }
        return values;
    }

    @Test
    void anOutlierMovesNeitherCentreNorScale() {
        BinnedNumber number = fit(values(101, i -> i < 100 ? i : 1e30));
        assertThat(number.median()).isEqualTo(50);
        assertThat(number.scale()).isEqualTo(50);
        assertThat(number.edges()).containsExactly(0, 25, 50, 75, 1e30f);
        assertThat(number.origin()).isEqualTo(2);
    }

    @Test
    void aColumnThatIsMostlyZeroKeepsItsBins() {
        BinnedNumber number = fit(values(1000, i -> Math.max(0, i - 899)));
        assertThat(number.edges()).containsExactly(0, 25, 50, 75, 100);
        assertThat(number.scale()).isEqualTo(50);
    }

    @Test
    void aConstantColumnHasNoFeaturesUnlessItHasGaps() {
        assertThat(BinFitter.fit(0, CalendarPart.NONE, new float[] {3, 3}, 4)).isEmpty();
        assertThat(BinFitter.fit(0, CalendarPart.NONE, new float[] {Float.NaN}, 4))
                .isEmpty();
        assertThat(fit(new float[] {3, Float.POSITIVE_INFINITY}).lookups()).isEqualTo(1);
    }

    @Test
    void valuesFarMoreFrequentThanTheirNeighboursBecomePoints() {
        // The values 0 to 99 occur once each, and 10, 40 and 70 occur 100 times more; 40 is the median.
        assertThat(fit(values(400, i -> i < 100 ? i : 10 + 30 * (i % 3))).points())
                .containsExactly(10, 70);
        assertThat(fit(values(110, i -> i < 100 ? i : 10)).points()).isEmpty();
    }
}
