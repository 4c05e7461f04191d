package org.quorumsgd.quorum;

import java.util.function.DoubleSupplier;
import org.quorumsgd.vector.Vector;

/**
 * q_{r+1} = q_r + beta u / sqrt(1 + (beta |u| / s)^2), u = xbar_r - q_r: EASGD's filter for small differences, and never a step
 * longer than s. A nonlinear member of the class that Boffi &amp; Slotine (2020, sec. 6) suggest.
 *
 * @param largestStep s, above 0, in the Euclidean norm of the parameters
 */
public record SaturatingFilter(double largestStep) implements QuorumDynamics {
    @Override
    public QuorumState next(
            QuorumState state, Vector centre, Vector nextCentre, double beta, double agentsLearningRate) {
        return byCoordinate(() -> Math.sqrt(centre.squaredDistance(state.quorum())))
                .next(state, centre, nextCentre, beta, agentsLearningRate);
    }

    @Override
    public QuorumDynamics byCoordinate(DoubleSupplier lag) {
        double norm = lag.getAsDouble();
        return (state, centre, nextCentre, beta, rate) -> {
            double wanted = beta * norm / largestStep;
            return new LowPassFilter().next(state, centre, nextCentre, beta / Math.sqrt(1 + wanted * wanted), rate);
        };
    }
}
