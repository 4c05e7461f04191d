package org.quorumsgd.training.workload;

import org.quorumsgd.config.Assignment;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.learning.BatchSampler;

/**
 * What one agent takes where it lives, estimated from sizes that are known before any work.
 *
 * @param heapBytes its images and vectors
 * @param restingBytes what of that it keeps between its rounds where its state lies in slices
 * @param nativeBytes its network off the heap, at its largest; 0 for plain Java
 * @param mappedBytes its rows of a table, which are memory-mapped files on the local disk
 * @param workerBytes its Python worker, which counts in a container but not against the limits of the JVM
 */
public record MemoryEstimate(
        double heapBytes, double restingBytes, double nativeBytes, double mappedBytes, double workerBytes) {
    /** Old and new state (position, velocity), gradient, and the backend's copies of parameters and gradient. */
    public static final int VECTORS = 7;

    private static final int OF_BACKEND = 2;

    /** Makes the estimate of an agent that maps no files. */
    public MemoryEstimate(double heapBytes, double restingBytes, double nativeBytes) {
        this(heapBytes, restingBytes, nativeBytes, 0);
    }

    /** Makes the estimate of an agent that computes in the JVM. */
    public MemoryEstimate(double heapBytes, double restingBytes, double nativeBytes, double mappedBytes) {
        this(heapBytes, restingBytes, nativeBytes, mappedBytes, 0);
    }

    MemoryEstimate withWorker(double bytes) {
        return new MemoryEstimate(heapBytes, restingBytes, nativeBytes, mappedBytes, bytes);
    }

    /**
     * Adds an agent's share of a table: its rows, and the order in which it trains on them.
     *
     * @param otherRows the validation and test rows
     * @param recordBytes the size of one row in the agents' files
     */
    MemoryEstimate withRows(Configuration configuration, long trainingRows, long otherRows, long recordBytes) {
        int agents = configuration.value(Keys.AGENTS);
        long held = configuration.value(Keys.DATA_ASSIGNMENT) == Assignment.REPLICATE
                ? trainingRows
                : trainingRows * configuration.value(Keys.GROUPS) / agents;
        double order = BatchSampler.heapBytes(held, agents, configuration.value(Keys.SHUFFLE));
        double mapped = (held + (double) otherRows / agents) * recordBytes;
        return new MemoryEstimate(heapBytes + order, restingBytes + order, nativeBytes, mappedBytes + mapped);
    }

    /** Returns whether the agent computes with native libraries. Plain Java rounds alike on every processor and uses no GPU. */
    public boolean isNative() {
        return nativeBytes + workerBytes > 0;
    }

    static MemoryEstimate of(int parameters, double heldBytes, double nativeBytes) {
        double vector = (double) Float.BYTES * parameters;
        return new MemoryEstimate(VECTORS * vector + heldBytes, OF_BACKEND * vector + heldBytes, nativeBytes);
    }

    /** Of a loss that is a formula: no data, no backend. */
    static MemoryEstimate ofFormula(int parameters) {
        return new MemoryEstimate(of(parameters, 0, 0).heapBytes, 0, 0);
    }

    /** The mean over agents of which a share rests. */
    public MemoryEstimate resting(double share) {
        return new MemoryEstimate(
                heapBytes - share * (heapBytes - restingBytes), restingBytes, nativeBytes, mappedBytes, workerBytes);
    }
}
