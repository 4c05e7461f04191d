package org.quorumsgd.vector;

/** A vector of zeros that takes no memory. */
public record ZeroVector(int length) implements StoredVector {
    @Override
    public float[] slice(int slice) {
        return new float[Slices.length(length, slice)];
    }
}
