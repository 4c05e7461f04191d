package org.quorumsgd.config;

/** How a run's steps are divided among its rounds. */
public enum PeriodRule implements Choice {
    FIXED,
    QUADRATIC,
    SPREAD,
    STEERED
}
