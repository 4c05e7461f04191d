package org.quorumsgd.selection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.Model;
import org.quorumsgd.vector.HeapVector;

final class LateProgressTest {
    private static Optional<String> advice(double... losses) {
        Selection selection = Selection.START;
        LateProgress progress = new LateProgress(4, selection);
        for (int round = 1; round <= losses.length; round++) {
            selection = new SelectionRules(1, 0, 0)
                    .next(
                            selection,
                            new Candidate(
                                    round,
                                    round,
                                    losses[round - 1],
                                    new Model(HeapVector.zeros(1), HeapVector.zeros(0))));
            progress.add(selection);
        }
        return progress.advice(30);
    }

    @Test
    void onlyARunThatImprovesUpToItsLimitIsToldTheSetting() {
        assertThat(advice(4, 3, 2, 1.8).orElseThrow()).contains("limit of 30 epochs", "by 10 %", "set epochs = 60");
        assertThat(advice(4, 3, 2, 1.99)).isEmpty();
        assertThat(advice(4, 3, 2)).isEmpty();
    }
}
