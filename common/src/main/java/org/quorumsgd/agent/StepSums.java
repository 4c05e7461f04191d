package org.quorumsgd.agent;

import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.vector.Vector;

/**
 * The losses and gradient norms of a round's steps, summed on a device so that no step waits for them. Until this is closed, the objective adds each
 * loss that it computes here, and returns 0 in its place.
 */
public interface StepSums extends AutoCloseable {
    /** The sums over all steps so far. */
    record Totals(double loss, double gradientNorm) {}

    /** Adds the norm of a gradient, and then clips it. */
    void addAndClip(Vector gradient, GradientClip clip);

    /** Waits for the device. */
    Totals read();

    @Override
    void close();
}
