package org.quorumsgd.score;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ValueCountsTest {
    @Test
    void noTwoSmallNumbersCountAsOne() {
        for (int first = 0; first < 200; first++) {
            for (int second = 0; second < first; second++) {
                ValueCounts counts = new ValueCounts();
                counts.add(first / 2f);
                counts.add(second / 2f);
                counts.add(Float.NaN);
                assertThat(counts.largestShare()).isEqualTo(0.5);
            }
        }
    }
}
