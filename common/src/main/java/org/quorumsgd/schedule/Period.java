package org.quorumsgd.schedule;

import java.io.Serializable;
import java.util.OptionalDouble;

/**
 * The local steps tau_r of round r = 0, 1, ..., and which rounds begin with an exchange. Of the first rounds each has 1 step, and an exchange: that is
 * post-local SGD (Lin et al. 2020). From then on a round has tau steps, and agents go on where they stand but in one round of {@code
 * roundsPerExchange}.
 *
 * @param localSteps tau, at least 1
 * @param singleSteps how many rounds of one step come first
 * @param roundsPerExchange at least 1
 */
public record Period(int localSteps, long singleSteps, int roundsPerExchange) implements RoundRule, Serializable {
    /** Rounds that are all alike. */
    public static Period of(int localSteps) {
        return new Period(localSteps, 0, 1);
    }

    /** tau_r. */
    public int at(long round) {
        return round < singleSteps ? 1 : localSteps;
    }

    /** Whether agents feel the common signal as this round begins. */
    public boolean exchangesBefore(long round) {
        return round < singleSteps || (round - singleSteps) % roundsPerExchange == 0;
    }

    /** H, the steps from one exchange to the next, after the first rounds. */
    public long stepsPerExchange() {
        return (long) localSteps * roundsPerExchange;
    }

    /** So many rounds, and those that are missing to the next exchange. */
    public long untilExchange(long rounds) {
        return exchangesBefore(rounds)
                ? rounds
                : rounds + roundsPerExchange - (rounds - singleSteps) % roundsPerExchange;
    }

    /** Steps in so many rounds from the first on. */
    public long steps(long rounds) {
        long single = Math.min(rounds, singleSteps);
        return single + (rounds - single) * localSteps;
    }

    /** The fewest rounds from the first on that have so many steps. */
    public long rounds(long steps) {
        long single = Math.min(steps, singleSteps);
        return single + (steps - single + localSteps - 1) / localSteps;
    }

    @Override
    public Round decide(int rounds, Pace pace) {
        return new Round(at(rounds), OptionalDouble.empty(), false);
    }
}
