package org.quorumsgd.platform.resources;

/** What the agents of a run will compute on. */
public enum Processor {
    CPU,
    GPU
}
