package org.quorumsgd.optimise;

import org.quorumsgd.vector.AdamUpdate;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/**
 * Adam (Kingma &amp; Ba 2015, Alg. 1), whose velocity v is a mean of gradients and not a step:
 *
 * <pre>
 *   v' = b1 v + (1 - b1) g,   s' = b2 s + (1 - b2) g^2
 *   x' = x - eta (v' / (1 - b1^t)) / (sqrt(s' / (1 - b2^t)) + eps),   t = 1, 2, ...
 * </pre>
 *
 * @param beta1 b1 in [0, 1)
 * @param beta2 b2 in [0, 1)
 * @param epsilon eps, above 0
 */
public record Adam(double beta1, double beta2, double epsilon) implements Optimiser {
    @Override
    public Vector gradientPoint(Vector position, Vector velocity) {
        return position;
    }

    @Override
    public boolean keepsVelocity() {
        return true;
    }

    @Override
    public boolean isSparse() {
        return true;
    }

    @Override
    public boolean keepsSquares() {
        return true;
    }

    @Override
    public void step(Vector position, Memory memory, Vector gradient, double learningRate) {
        step(position, memory, gradient, learningRate, Ranges.whole(position.length()));
    }

    /** Leaves the other coordinates alone, as PyTorch's SparseAdam does. */
    @Override
    public void step(Vector position, Memory memory, Vector gradient, double learningRate, Ranges support) {
        long t = memory.steps() + 1;
        double root = Math.sqrt(1 - StrictMath.pow(beta2, t));
        double rate = learningRate * root / (1 - StrictMath.pow(beta1, t));
        new AdamUpdate(beta1, beta2, (float) -rate, (float) (epsilon * root))
                .apply(position, memory.velocity(), memory.squares(), gradient, support);
    }
}
