package org.quorumsgd.optimise;

import java.io.Serializable;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/**
 * One uncoupled step of an agent at position x with velocity v, both of shape (n,).
 *
 * <p>The caller takes the gradient g of the loss at {@link #gradientPoint} and hands it to {@link #step}, which descends:
 * it moves against g. Both are evaluated at the old values; a pull of the coupling is the caller's business.
 */
public interface Optimiser extends Serializable {
    /** Where the gradient is taken: x itself (the same object) or a look-ahead point (a new one). */
    default Vector gradientPoint(Vector position, Vector velocity) {
        return position;
    }

    /** Whether a step depends on the velocity; where not, the velocity may have length 0. */
    boolean keepsVelocity();

    /** Whether a step depends on a mean of squared gradients too. */
    default boolean keepsSquares() {
        return false;
    }

    /** Returns whether a step writes only within the support of its gradient. */
    default boolean isSparse() {
        return false;
    }

    /** Moves position and memory in place, against the gradient. */
    void step(Vector position, Memory memory, Vector gradient, double learningRate);

    /** Takes a step for a gradient that is 0 outside of some coordinates. An optimiser may leave the others and their memory as they are. */
    default void step(Vector position, Memory memory, Vector gradient, double learningRate, Ranges support) {
        step(position, memory, gradient, learningRate);
    }
}
