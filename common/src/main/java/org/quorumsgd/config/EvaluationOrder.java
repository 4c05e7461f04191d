package org.quorumsgd.config;

/** The order in which images are evaluated with the statistics of their batch. */
public enum EvaluationOrder implements Choice {
    /** A random order that the seed determines, so that every batch is a sample of all classes. */
    SHUFFLED,
    /** The order of the files, as for runs whose manifest lacks {@code evaluation.order}. */
    STORED
}
