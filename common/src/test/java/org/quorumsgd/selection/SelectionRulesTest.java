package org.quorumsgd.selection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.Model;
import org.quorumsgd.vector.HeapVector;

final class SelectionRulesTest {
    @Test
    void keepsTheModelsWithTheLowestLossesTheBestFirstAndOfEqualOnesTheEarlier() {
        Selection selection = after(new SelectionRules(3, 0, 0), 5, 2, Double.NaN, 4, 2, 1, 9);

        assertThat(selection.best()).extracting(Candidate::round).containsExactly(6, 2, 5);
        assertThat(selection.model().orElseThrow().parameters().hostValues()).containsExactly(6, 2, 5);
    }

    @Test
    void patienceCountsEvaluationsSinceTheLowestLoss() {
        SelectionRules rules = new SelectionRules(0, 2, 0);

        assertThat(rules.stops(after(rules, 3, 4, 2, 2))).isFalse();
        assertThat(rules.stops(after(rules, 3, 4, 2, 2, Double.POSITIVE_INFINITY)))
                .isTrue();
        assertThat(rules.stops(after(rules, 3, 4, 2, 2, Double.NaN)))
                .as("NaN is no plateau")
                .isFalse();
        assertThat(after(rules, 3, 4).model()).isEmpty();
    }

    @Test
    void aRoundCountsOnce() {
        SelectionRules rules = new SelectionRules(2, 1, 0);
        Selection once = after(rules, 3);

        assertThat(rules.next(once, candidate(1, 3))).isEqualTo(once);
    }

    private static Selection after(SelectionRules rules, double... losses) {
        Selection selection = Selection.START;
        for (int i = 0; i < losses.length; i++) {
            selection = rules.next(selection, candidate(i + 1, losses[i]));
        }
        return selection;
    }

    private static Candidate candidate(int round, double loss) {
        return new Candidate(round, round, loss, new Model(HeapVector.of(round), HeapVector.zeros(0)));
    }
}
