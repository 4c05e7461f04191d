package org.quorumsgd.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RateSteeringTest {
    private final RateSteering rule = new RateSteering(new Steering(1000, 5, 2, 0), 0.01, 4, false, false);
    private Pace pace = Pace.START;
    private int rounds;

    /** The agents' distance from their centre, whose norm is 1, is in proportion to their rate. Returns the next factor. */
    private double round(double distanceAtPeak, double shareOfPeak, double loss) {
        double distance =
                distanceAtPeak * shareOfPeak * rule.decide(rounds, pace).rateFactor();
        pace = rule.afterSteps(pace, rounds++, 5, new double[] {loss - 0.01, loss + 0.01});
        pace = rule.afterExchange(pace, 5, distance * distance, 1, 0.01 * shareOfPeak);
        return rule.decide(rounds, pace).rateFactor();
    }

    @ParameterizedTest
    @CsvSource({"0.05, 2", "0.5, 0.2", "0.001, 4", "100, 0.05"})
    void theFactorSettlesWithinItsLimitsAndLeavesTheDecayToTheSchedule(double distanceAtPeak, double settled) {
        for (int round = 0; round < 20; round++) {
            round(distanceAtPeak, 1 - round / 20.0, 1);
        }
        assertThat(round(distanceAtPeak, 0.01, 1)).isCloseTo(settled, within(1e-4));
        assertThat(round(distanceAtPeak, 0, 1)).isCloseTo(settled, within(1e-4));
    }

    @Test
    void itAtMostDoublesAndFallsAfterASetback() {
        assertThat(round(0.001, 1, 1)).isEqualTo(1);
        assertThat(round(0.001, 1, 1)).isEqualTo(2);
        assertThat(round(0.001, 1, 2)).isCloseTo(4 / 3.0, within(1e-9));
    }

    @Test
    void aLossThatKeepsRisingOnlyHalvesTheRate() {
        for (int loss = 1; loss < 20; loss++) {
            assertThat(round(0.001, 1, loss)).isGreaterThanOrEqualTo(0.5);
        }
    }

    @ParameterizedTest
    @CsvSource({"8, 20, 0.1", "32, 5, 0.1", "32, 10, 0.2", "64, 40, 0.2"})
    void onlyManyAgentsInLongRoundsMaySpreadFurther(int agents, int steps, double distance) {
        RateSteering steering = new RateSteering(new Steering(1000, steps, agents, 0), 0.01, 4, false, false);

        Pace next = steering.afterExchange(Pace.START, steps, distance * distance, 1, 0.01);

        assertThat(steering.decide(1, next).rateFactor()).isCloseTo(0.5, within(1e-9));
    }

    @ParameterizedTest
    @CsvSource({"100, 4", "10, 2"})
    void theFactorOfSgdDoublesOnlyInTheFirstRoundsAndWhileItIsSafe(double largest, int doublings) {
        RateSteering ofSgd = new RateSteering(new Steering(1000, 5, 2, 0), 0.01, largest, true, false);
        Pace pace = Pace.START;

        for (int round = 0; round < 6; round++) {
            pace = ofSgd.afterExchange(pace, 5, 1e-12, 1, 0.01);
        }

        assertThat(ofSgd.decide(6, pace).rateFactor())
                .isCloseTo(0.5 * Math.pow(2, doublings) * Math.pow(1.1, 6 - doublings), within(1e-9));
    }
}
