package org.quorumsgd.config;

/** How a run's steps are divided among its rounds. */
public enum PeriodRule implements Choice {
    FIXED,
    QUADRATIC,
    SPREAD,
    STEERED,
    /** Steers everything but the length of the rounds. */
    STEERED_FIXED;

    public boolean isSteered() {
        return this == STEERED || this == STEERED_FIXED;
    }
}
