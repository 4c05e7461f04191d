package org.quorumsgd.backend.python;

import java.io.Serializable;

/**
 * The memory of the GPU on which the trial has run.
 *
 * @param peakBytes the most that the trial's worker has taken, with CUDA's context
 */
public record DeviceMemory(double peakBytes, double totalBytes) implements Serializable {
    /** Returns how many workers fit if each takes so much more than in the trial. One is always tried. */
    public int workers(double furtherBytes) {
        return (int) Math.max(1, totalBytes / (peakBytes + furtherBytes));
    }
}
