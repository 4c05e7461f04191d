package org.quorumsgd.training.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.run.SplitRule;

final class LastGoodTest {
    private static SplitRule rule(SplitBy by, double test) {
        return SplitRule.of(by, List.of("x"), List.of(), test, 0.1).atRandom();
    }

    @Test
    void anotherSplitMayHoldOutFormerTrainingRows() {
        SplitRule last = rule(SplitBy.RANDOM, 0.2);
        assertThat(LastGood.covers(last, last)).isTrue();
        assertThat(LastGood.covers(last, rule(SplitBy.RANDOM, 0.3))).isFalse();
        assertThat(LastGood.covers(last, rule(SplitBy.ENTITY, 0.2))).isFalse();
    }

    @Test
    void onlyARandomSplitTellsTheNumberOfRows() {
        assertThat(FormerRecord.estimatedRows(rule(SplitBy.RANDOM, 0.2), 200)).isEqualTo(1000);
        assertThat(FormerRecord.estimatedRows(rule(SplitBy.TIME, 0.2), 200)).isZero();
        assertThat(FormerRecord.estimatedRows(rule(SplitBy.ENTITY, 0.2), 200)).isZero();
    }
}
