package org.quorumsgd.schedule;

import org.jspecify.annotations.Nullable;

/**
 * What a {@link RoundRule} remembers of the rounds so far. It is part of a checkpoint.
 *
 * @param step the local steps that each agent has done
 * @param lastSteps those of the last round
 * @param lastSpread the agents' spread after that round
 * @param spreadSum the sum of the spreads after all rounds
 * @param steering what a {@link Steering} remembers; null in a run without one
 */
public record Pace(long step, int lastSteps, double lastSpread, double spreadSum, Steering.@Nullable State steering) {
    public static final Pace START = new Pace(0, 0, 0, 0);

    /** Makes the pace of a run that is not steered. */
    public Pace(long step, int lastSteps, double lastSpread, double spreadSum) {
        this(step, lastSteps, lastSpread, spreadSum, null);
    }

    /** Returns the same with another state of the steering. */
    public Pace with(Steering.@Nullable State state) {
        return new Pace(step, lastSteps, lastSpread, spreadSum, state);
    }

    /** Adds a round. */
    public Pace after(int steps, double spread) {
        return new Pace(step + steps, steps, spread, spreadSum + spread, steering);
    }
}
