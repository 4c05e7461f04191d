package org.quorumsgd.model.metric;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DistributionTest {
    @ParameterizedTest
    @CsvSource({
        "40, 0.9, 37",
        "40, 0.1, 4",
        "19, 0.9, 18",
        "19, 0.1, 2",
        "45, 0.1, 4",
        "41, 0.5, 21",
        "40, 0.99, 40",
        "40, 0.01, 1"
    })
    void theConformalRankCountsTheNewValue(int size, double level, double rank) {
        Distribution values = new Distribution();
        for (int value = size; value > 0; value--) {
            values.add((float) value, 0.25);
        }
        assertThat(values.conformalQuantile(level)).isEqualTo(rank);
        assertThat(values.effectiveSize()).isEqualTo(size);
    }

    @ParameterizedTest
    @CsvSource({"0.5, 1", "0.1, 9", "0.9, 9", "0.975, 39", "0.99, 99", "0.3, 3"})
    void anOuterLevelNeedsMoreValues(double level, long fewest) {
        assertThat(Distribution.fewestFor(level)).isEqualTo(fewest);
    }
}
