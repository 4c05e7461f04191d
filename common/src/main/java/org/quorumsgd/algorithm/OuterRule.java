package org.quorumsgd.algorithm;

import java.util.Optional;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OuterForm;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.OuterAdam;
import org.quorumsgd.quorum.OuterMomentum;
import org.quorumsgd.quorum.QuorumDynamics;

/** Agents begin each round at q, and an outer optimiser moves q by their mean move d = xbar - q. Its papers differ in their defaults. */
abstract class OuterRule extends PublishedRule {
    private static final long serialVersionUID = 1L;

    OuterRule(RuleSettings settings, int period, OuterForm form, double learningRate, double momentum) {
        super(settings, optimiser(settings, form, learningRate, momentum));
        settings.byDefault(Keys.COUPLING_PERIOD, period);
    }

    private static QuorumDynamics optimiser(
            RuleSettings settings, OuterForm form, double usualRate, double usualMomentum) {
        settings.byDefault(Keys.OUTER_FORM, form);
        settings.byDefault(Keys.OUTER_LEARNING_RATE, usualRate);
        settings.byDefault(Keys.OUTER_MOMENTUM, usualMomentum);
        double rate = settings.value(Keys.OUTER_LEARNING_RATE);
        double momentum = settings.value(Keys.OUTER_MOMENTUM);
        return switch (settings.value(Keys.OUTER_FORM)) {
            case HEAVY_BALL -> new OuterMomentum(rate, momentum, OuterMomentum.Form.HEAVY_BALL);
            case SLOWMO -> new OuterMomentum(rate, momentum, OuterMomentum.Form.SLOWMO);
            case NESTEROV -> new OuterMomentum(rate, momentum, OuterMomentum.Form.NESTEROV);
            case NBM -> new OuterMomentum(rate, momentum, OuterMomentum.Form.NBM);
            case ADAM ->
                new OuterAdam(rate, momentum, settings.value(Keys.OUTER_BETA2), settings.value(Keys.OUTER_EPSILON));
        };
    }

    /** This is for agents that come to rest within a round: their centre is then the minimum, wherever q was. */
    @Override
    public Optional<String> instability() {
        double rate = settings.value(Keys.OUTER_LEARNING_RATE);
        double momentum = settings.value(Keys.OUTER_MOMENTUM);
        double edge = switch (settings.value(Keys.OUTER_FORM)) {
            case HEAVY_BALL, SLOWMO -> 2 * (1 + momentum);
            case NESTEROV -> 2 * (1 + momentum) / (1 + 2 * momentum);
            case NBM -> 2;
            case ADAM -> Double.POSITIVE_INFINITY; // steps of about the learning rate, however far the agents moved
        };
        return warning(
                !(rate < edge),
                "The outer step is unstable in long rounds: outer.learning-rate = {0} (stable below {1} with outer.momentum = "
                        + momentum + ")",
                rate,
                edge);
    }
}
