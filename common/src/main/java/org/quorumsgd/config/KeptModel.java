package org.quorumsgd.config;

/** Which of the models that a run passes through it delivers. */
public enum KeptModel implements Choice {
    /** The model after the last round. */
    LAST,
    /** The evaluated model with the lowest validation loss. */
    BEST
}
