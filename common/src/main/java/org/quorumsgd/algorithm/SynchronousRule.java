package org.quorumsgd.algorithm;

import java.util.function.DoubleToLongFunction;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.CouplingStrength;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.config.RuleTraits;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.coupling.Gains;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.schedule.GainSteering;
import org.quorumsgd.schedule.RoundRule;
import org.quorumsgd.schedule.Schedule;
import org.quorumsgd.schedule.Steering;
import org.quorumsgd.theory.StabilityEdge;

/** A coupling rule with all else that a run asks of its algorithm. */
public abstract class SynchronousRule extends RuleTraits implements CouplingRule {
    private static final long serialVersionUID = 1L;

    SynchronousRule(RuleSettings settings) {
        super(settings);
    }

    /** Returns the rule of a synchronous run, whose class must be loaded. */
    public static SynchronousRule of(Configuration configuration) {
        return (SynchronousRule) configuration.rule();
    }

    @Override
    public boolean hasGain() {
        return isCoupled() && !beginsAtQuorum();
    }

    /**
     * Returns the gains that the configuration gives the agents.
     *
     * @param gain k
     * @param steps those in so many epochs
     */
    public Gains gains(Schedule gain, DoubleToLongFunction steps) {
        return new EqualGains(gain);
    }

    /**
     * Returns the rule of steered rounds. An adaptive optimiser divides by the noise of one agent's minibatch, which shortens the mean step by up
     * to sqrt(p). An outer momentum makes up for that, and with a gain a factor on the rate does.
     */
    public RoundRule steer(Steering byLoss, Configuration configuration, Stepping steps) {
        if (!hasGain()) {
            return byLoss;
        }
        int agents = byLoss.agents();
        // The agents drag a lagging quorum variable along, which weighs as much as one of them.
        double ofFilter = lags() && agents > 1 && !steps.findsOwnRate() ? 1 + 1.0 / agents : 1;
        return new GainSteering(
                byLoss,
                CouplingStrength.slowestLearningRate(configuration),
                Math.min(GainSteering.LARGEST_FACTOR, (steps.isAdaptive() ? Math.sqrt(agents) : 1) * ofFilter),
                // After a partial pull, the spread holds that of earlier rounds too.
                GainSteering.WIDE * (configuration.pullsAllTheWay() ? 1 : 2));
    }

    /** Returns the learning rate x gain from which exchanges at every step diverge, if that is known. */
    public @Nullable Double couplingLimit(StabilityEdge edge) {
        return null;
    }
}
