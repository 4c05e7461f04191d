package org.quorumsgd.preflight;

/** What the agents of a run will compute on. */
public enum Processor {
    CPU,
    GPU
}
