package org.quorumsgd.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

final class PolynomialAveragingTest {
    @ParameterizedTest
    @ValueSource(ints = {30, 300, 3000})
    void theRecentAverageLagsByAnEleventhOfARunOfAnyLength(int rounds) {
        Vector average = HeapVector.zeros(1);
        for (int round = 1; round <= rounds; round++) {
            average = PolynomialAveraging.RECENT.next(average, HeapVector.owning(new float[] {round}), round);
        }
        assertThat(rounds - (double) average.hostValues()[0]).isCloseTo(rounds / 11.0, withinPercentage(1));
    }
}
