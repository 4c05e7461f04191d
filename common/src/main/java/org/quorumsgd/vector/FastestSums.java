package org.quorumsgd.vector;

/** The sums that this JVM is fastest at. */
final class FastestSums {
    static final Sums HERE = ProcessorVectors.areFast() && LaneSums.fitProcessor() ? new LaneSums() : PlainSums.LOOPS;

    private FastestSums() {}
}
