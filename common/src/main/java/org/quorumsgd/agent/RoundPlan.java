package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.vector.Vector;

/**
 * What the driver asks of every agent in one round.
 *
 * @param round index of the round, from 0
 * @param localSteps tau, the steps an agent takes on its own data between two exchanges
 * @param strength alpha = eta k, the share of the distance to the quorum that the exchange removes
 * @param velocityStrength alpha_2 = eta k_2, the same for the velocities; 0 couples positions only
 * @param learningRateFactors what each agent's learning rate is multiplied by, in agent order; empty: 1 for all
 * @param fromQuorum whether an agent goes to the quorum before its first gradient, a whole pull that no learning rate scales
 * @param commonStatistics the running statistics that every agent of a steered round begins with, shape (m,), in host memory; null in other
 *     rounds. The optimiser of such an agent {@link Residence#follow follows} the exchange.
 * @param delay how many of the local steps follow the sending of the position
 */
public record RoundPlan(
        int round,
        int localSteps,
        double strength,
        double velocityStrength,
        List<Double> learningRateFactors,
        boolean fromQuorum,
        @Nullable Vector commonStatistics,
        int delay)
        implements Serializable {

    public RoundPlan {
        if (localSteps < 1) {
            throw new IllegalArgumentException("Invalid local steps: " + localSteps + " (expected at least 1)");
        }
        learningRateFactors = List.copyOf(learningRateFactors);
    }

    /** A round in which agents step from where they stand. */
    public RoundPlan(
            int round, int localSteps, double strength, double velocityStrength, List<Double> learningRateFactors) {
        this(round, localSteps, strength, velocityStrength, learningRateFactors, false, null, 0);
    }

    /** A round that couples positions only, at one learning rate for all. */
    public static RoundPlan of(int round, int localSteps, double strength) {
        return new RoundPlan(round, localSteps, strength, 0, List.of());
    }

    RoundPlan untilSent() {
        return new RoundPlan(
                round,
                localSteps - delay,
                strength,
                velocityStrength,
                learningRateFactors,
                fromQuorum,
                commonStatistics,
                0);
    }

    RoundPlan afterSending() {
        return new RoundPlan(round, delay, 0, 0, learningRateFactors, false, commonStatistics, 0);
    }

    double learningRateFactor(int agent) {
        return learningRateFactors.isEmpty() ? 1 : learningRateFactors.get(agent);
    }
}
