package org.quorumsgd.algorithm;

import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.CouplingStrength;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PeriodRule;
import org.quorumsgd.config.RuleTraits;
import org.quorumsgd.theory.StabilityEdge;

/**
 * The limits of a configuration's learning rate and coupling on a quadratic loss.
 *
 * @param curvature the largest eigenvalue of the Hessian, or 0 for the limits of a flat loss, which hold on any convex one
 */
public record Stability(Configuration configuration, double curvature) {
    /** Returns the learning rate of the fastest agent, before any decay. */
    public double learningRate() {
        return configuration.value(Keys.LEARNING_RATE_INITIAL)
                * configuration.value(Keys.LEARNING_RATE_MULTIPLIERS).stream()
                        .max(Double::compare)
                        .orElse(1.0);
    }

    /** Returns the rate from which a single agent diverges: infinite on a loss that is nowhere convex, and NaN for Adam. */
    public double learningRateLimit() {
        double momentum = configuration.value(Keys.OPTIMISER_MOMENTUM);
        double limit = switch (configuration.value(Keys.OPTIMISER_NAME)) {
            case SGD -> 2;
            case HEAVY_BALL -> 2 * (1 + momentum);
            case NESTEROV -> 2 * (1 + momentum) / (1 + 2 * momentum);
            case ADAM, ADAMW, PYTHON -> Double.NaN;
        };
        return curvature > 0 ? limit / curvature : Double.POSITIVE_INFINITY;
    }

    /** Returns the learning rate x gain from which exchanges at every step diverge, if that is known and a single agent is stable. */
    public @Nullable Double couplingLimit() {
        double step = Math.max(0, learningRate() * curvature);
        double momentum = configuration.value(Keys.OPTIMISER_MOMENTUM);
        StabilityEdge edge = switch (configuration.value(Keys.OPTIMISER_NAME)) {
            case SGD -> StabilityEdge.sgd(step);
            case HEAVY_BALL -> StabilityEdge.heavyBall(step, momentum);
            case NESTEROV -> StabilityEdge.nesterov(step, momentum);
            case ADAM, ADAMW, PYTHON -> null;
        };
        return edge == null || !edge.holds()
                ? null
                : SynchronousRule.of(configuration).couplingLimit(edge);
    }

    /** Returns the larger of the two ratios of a setting to its limit, so that a run is unstable from 1 on. NaN if that is not known. */
    public double ratio() {
        if (configuration.value(Keys.CLOCK) != ClockName.NONE
                || configuration.value(Keys.COUPLING_PERIOD_RULE) != PeriodRule.FIXED
                || configuration.value(Keys.GROUPS) > 1
                || configuration.value(Keys.GRADIENT_CLIP_NORM).isPresent()
                || configuration.value(Keys.LEARNING_RATE_MULTIPLIERS).stream()
                                .distinct()
                                .count()
                        > 1) {
            return Double.NaN;
        }
        double ofRate = curvature > 0 ? learningRate() / learningRateLimit() : Double.NaN;
        RuleTraits rule = configuration.rule();
        if (ofRate >= 1
                || !rule.isCoupled()
                || (rule.hasGain() && !rule.lags() && configuration.value(Keys.AGENTS) == 1)) {
            return ofRate;
        }
        boolean pullsAtEveryStep = rule.hasGain()
                && configuration.value(Keys.COUPLING_PERIOD) == 1
                && configuration.value(Keys.COUPLING_EVERY_ROUNDS) == 1;
        Double limit = pullsAtEveryStep ? couplingLimit() : null;
        return limit == null
                ? Double.NaN
                : Math.max(CouplingStrength.largest(configuration) / limit, curvature > 0 ? ofRate : 0);
    }
}
