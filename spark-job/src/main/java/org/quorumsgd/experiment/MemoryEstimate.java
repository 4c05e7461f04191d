package org.quorumsgd.experiment;

/**
 * What one agent takes where it lives, estimated from sizes that are known before any work.
 *
 * @param heapBytes its images and vectors
 * @param nativeBytes its network off the heap, at its largest; 0 for plain Java
 */
public record MemoryEstimate(double heapBytes, double nativeBytes) {
    /** Old and new state (position, velocity), gradient, and the backend's copies of parameters and gradient. */
    private static final int VECTORS = 7;

    static MemoryEstimate of(int parameters, double heldBytes, double nativeBytes) {
        return new MemoryEstimate((double) VECTORS * Float.BYTES * parameters + heldBytes, nativeBytes);
    }

    /** The mean over agents of which a share rests, with no vectors on the heap but the backend's. */
    public MemoryEstimate onDisk(int parameters, double share) {
        return new MemoryEstimate(heapBytes - share * (VECTORS - 2) * Float.BYTES * parameters, nativeBytes);
    }
}
