package org.quorumsgd.experiment;

/**
 * What one agent takes where it lives, estimated from sizes that are known before any work.
 *
 * @param heapBytes its images and vectors
 * @param restingBytes what of that it keeps between its rounds where its state lies in slices
 * @param nativeBytes its network off the heap, at its largest; 0 for plain Java
 */
public record MemoryEstimate(double heapBytes, double restingBytes, double nativeBytes) {
    /** Old and new state (position, velocity), gradient, and the backend's copies of parameters and gradient. */
    private static final int VECTORS = 7;

    private static final int OF_BACKEND = 2;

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
        return new MemoryEstimate(heapBytes - share * (heapBytes - restingBytes), restingBytes, nativeBytes);
    }
}
