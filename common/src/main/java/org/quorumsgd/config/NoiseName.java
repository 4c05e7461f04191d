package org.quorumsgd.config;

/** The distribution of a simulation's gradient noise. */
public enum NoiseName implements Choice {
    UNIFORM,
    GAUSSIAN
}
