package org.quorumsgd.config;

/** How the training rows of a table are put in a new order for each epoch. */
public enum Shuffle implements Choice {
    /** The order is stored unless the agents hold more than 2^26 rows together; then it is computed. Over 1 GiB of rows is taken in blocks. */
    AUTO,
    /** The order is always stored, in up to 12 bytes of heap a row. */
    STORED,
    /** Blocks of neighbouring rows come in random order, and so do the rows of a block. Only one block needs to be in memory. */
    BLOCKS
}
