package org.quorumsgd.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GainSteeringTest {
    private GainSteering rule = new GainSteering(new Steering(1000, 20, 4), 0.01, 2, 0.08);
    private Pace pace = Pace.START;
    private int rounds;

    @Test
    void theSpreadTakesBackTheLengthAndTheFactorUntilItIsSmallAgain() {
        assertThat(after(6, 0.01).rateFactor()).isEqualTo(1);
        assertThat(after(15, 0.01)).returns(20, RoundRule.Round::steps).returns(2.0, RoundRule.Round::rateFactor);
        assertThat(after(1, 0.125)).returns(12, RoundRule.Round::steps).returns(1.28, RoundRule.Round::rateFactor);
        assertThat(after(1, 1)).returns(4, RoundRule.Round::steps).returns(1.0, RoundRule.Round::rateFactor);
        assertThat(after(10, 0)).returns(20, RoundRule.Round::steps).returns(2.0, RoundRule.Round::rateFactor);
    }

    @Test
    void farAgentsExchangeAtMostOnceInFiveStepsAndKeepAStatedPeriod() {
        assertThat(roundsOfFarAgents(GainSteering.limited(new Steering(303, 10, 4))))
                .isEqualTo(60);
        assertThat(roundsOfFarAgents(new Steering(303, 10, 4).within(0))).isEqualTo(31);
    }

    private int roundsOfFarAgents(Steering byLoss) {
        rule = new GainSteering(byLoss, 0.01, 2, 0.08);
        pace = Pace.START;
        rounds = 0;
        while (pace.step() < byLoss.steps()) {
            after(1, 1);
        }
        assertThat(pace.step()).isEqualTo(byLoss.steps());
        return rounds;
    }

    /** Returns the round that follows some with a falling loss. */
    private RoundRule.Round after(int count, double distance) {
        for (int i = 0; i < count; i++, rounds++) {
            int steps = rule.decide(rounds, pace).steps();
            double[] losses = {-rounds, -rounds, -rounds, -rounds};
            pace = rule.afterExchange(rule.afterSteps(pace, rounds, steps, losses), steps, distance * distance, 1);
        }
        return rule.decide(rounds, pace);
    }
}
