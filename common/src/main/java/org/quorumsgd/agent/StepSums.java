package org.quorumsgd.agent;

import java.util.OptionalInt;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.vector.Vector;

/**
 * The losses and gradient norms of a round's steps, summed on a device or in a worker, so that no step waits for them. Until this is closed, the objective adds each
 * loss that it computes here, and returns 0 in its place.
 */
public interface StepSums extends AutoCloseable {
    /** The sums over all steps so far. */
    record Totals(double loss, double gradientNorm) {}

    /**
     * Takes what the objective has returned for a step, and returns the part that the caller has to sum itself. Only a gradient that was begun before
     * these sums has a loss other than 0.
     */
    default double addReturnedLoss(double loss) {
        return loss;
    }

    /** Adds the norm of a gradient, and then clips it. */
    void addAndClip(Vector gradient, GradientClip clip);

    /** Waits for the steps. */
    Totals read();

    /**
     * After {@link #read}, returns the number of steps before the first that was not finite, if that is known. The totals are then that step's alone,
     * and the gradient is still its own.
     */
    default OptionalInt stepsBeforeDivergence() {
        return OptionalInt.empty();
    }

    @Override
    void close();
}
