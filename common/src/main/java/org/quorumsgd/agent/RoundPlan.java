package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.optimise.GradientClip;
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
 * @param steered what a steered run adds; null in others
 * @param delay how many of the local steps follow the sending of the position
 */
public record RoundPlan(
        int round,
        int localSteps,
        double strength,
        double velocityStrength,
        List<Double> learningRateFactors,
        boolean fromQuorum,
        @Nullable Steered steered,
        int delay)
        implements Serializable {
    /**
     * In a steered round, an agent also takes the others' running statistics, and its optimiser {@link Residence#follow follows} the exchange.
     *
     * @param statistics those that every agent begins with, shape (m,), in host memory
     * @param clip applies unless the agent's own is tighter
     */
    public record Steered(Vector statistics, GradientClip clip) implements Serializable {}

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
                round, localSteps - delay, strength, velocityStrength, learningRateFactors, fromQuorum, steered, 0);
    }

    RoundPlan afterSending() {
        return new RoundPlan(round, delay, 0, 0, learningRateFactors, false, steered, 0);
    }

    GradientClip clip(GradientClip own) {
        return steered != null && steered.clip.norm() < own.norm() ? steered.clip : own;
    }

    double learningRateFactor(int agent) {
        return learningRateFactors.isEmpty() ? 1 : learningRateFactors.get(agent);
    }
}
