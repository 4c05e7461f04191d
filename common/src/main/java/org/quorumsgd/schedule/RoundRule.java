package org.quorumsgd.schedule;

import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Decides each round from the earlier ones. All that it remembers is in a {@link Pace}, so a resumed run decides alike. */
public interface RoundRule {
    /**
     * What is decided of a round.
     *
     * @param pull the factor of the outer step; absent with a fixed period
     * @param isSteered whether the agents share their running statistics, and their optimisers follow the exchange
     * @param rateFactor multiplies the agents' learning rate
     * @param couplingRate multiplies the gain, in place of the agents' current learning rate
     */
    record Round(int steps, OptionalDouble pull, boolean isSteered, double rateFactor, OptionalDouble couplingRate) {
        Round(int steps, OptionalDouble pull, boolean isSteered) {
            this(steps, pull, isSteered, 1, OptionalDouble.empty());
        }
    }

    /** Returns the round that follows so many others. */
    Round decide(int rounds, Pace pace);

    /** Takes each agent's mean loss before the round's exchange. */
    default Pace afterSteps(Pace pace, int rounds, int steps, double[] losses) {
        return pace;
    }

    /** Returns the share of the outer momentum in that exchange. */
    default double momentumShare(Pace pace) {
        return 1;
    }

    /** Returns the share of the run that is left after so many steps, or 1 if the rule does not know its length. */
    default double remaining(long step) {
        return 1;
    }

    /** Completes the round with what its exchange has measured. */
    default Pace afterExchange(Pace pace, int steps, double spread, double centreNorm) {
        return pace.after(steps, spread);
    }

    /** Does the same with the round's mean learning rate before the factor. */
    default Pace afterExchange(Pace pace, int steps, double spread, double centreNorm, double rate) {
        return afterExchange(pace, steps, spread, centreNorm);
    }

    /** Returns whether it puts a factor on the learning rate. */
    default boolean steersRate() {
        return false;
    }

    /** Returns how many rounds the run has at least, if the rule changes that number. */
    default OptionalLong plannedRounds(int rounds, Pace pace) {
        return OptionalLong.empty();
    }
}
