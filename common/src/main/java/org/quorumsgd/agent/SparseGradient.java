package org.quorumsgd.agent;

import org.quorumsgd.vector.Ranges;

/**
 * What is known of a gradient that has been written into a vector whose large embeddings were 0.
 *
 * @param written covers all coordinates that may now differ from 0, with whole rows of those embeddings
 */
public record SparseGradient(double loss, Ranges written) {}
