package org.quorumsgd.data;

import org.quorumsgd.features.InputBatch;

/** Labelled examples that one agent holds, positions 0 to size - 1, as its network takes them. */
public interface Examples {
    int size();

    /** Writes the inputs of the example at a position as the next example of a batch, which is number {@code example} there. */
    void write(int position, InputBatch batch, int example);

    /** What the network is to give: a class from 0 on, or a number. */
    float target(int position);

    /** How much its loss counts in training, 1 on average. */
    default float weight(int position) {
        return 1;
    }

    /** The examples at the given positions, in that order; nothing is copied. */
    Examples select(int[] positions);
}
