package org.quorumsgd.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorumsgd.quorum.Merging.Span;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

final class MergingTest {
    private final Merging merging = new Merging(List.of(new Span(11, 20)), List.of(new Span(1, 2)));

    @Test
    void aMoveOfOneAgentCountsWholeAndEqualMovesCountOnce() {
        List<Vector> agents = List.of(HeapVector.of(5, 5, 3, 3, 1), HeapVector.of(1, 1, 3, -1, 1));
        Vector centre = HeapVector.of(3, 3, 3, 1, 1);
        assertThat(merging.undiluted(10, centre, HeapVector.of(1, 1, 1, 1, 1), agents)
                        .hostValues())
                .containsExactly(3, 5, 3, 1, 1);
        assertThat(centre.hostValues()).containsExactly(3, 3, 3, 1, 1);
    }

    @Test
    void indivisibleStatisticsAreTheFirstAgents() {
        assertThat(merging.statistics(HeapVector.of(1, 2, 3), new float[] {7, 8, 9})
                        .hostValues())
                .containsExactly(1, 8, 3);
    }
}
