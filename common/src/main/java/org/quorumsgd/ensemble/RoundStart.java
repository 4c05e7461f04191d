package org.quorumsgd.ensemble;

import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.coupling.ElasticPull;
import org.quorumsgd.schedule.Period;
import org.quorumsgd.schedule.RoundRule;
import org.quorumsgd.vector.Vector;

/**
 * All that the driver decides before the agents step.
 *
 * @param plan what the agents are told
 * @param endStep the local step with which the round ends
 * @param learningRates eta^i at its first step, in agent order
 * @param lastRate the smallest eta^i at its last step
 */
record RoundStart(
        RoundRule.Round decided, Pull pull, RoundPlan plan, long endStep, List<Double> learningRates, double lastRate) {

    /**
     * @param step the local steps done so far
     * @param gains k^j, in agent order
     * @param statistics the agents' common running statistics, which only a steered round sends
     */
    static RoundStart of(
            AgentRules agentRules,
            QuorumRules rules,
            Period period,
            RoundRule.Round decided,
            LoopState state,
            long step,
            double[] gains,
            Supplier<Vector> statistics) {
        List<Double> factors = rules.learningRates().factors(state.plateaus(), decided.rateFactor());
        double rate = agentRules.learningRate().at(step);
        List<Double> learningRates = factors.isEmpty()
                ? Collections.nCopies(gains.length, rate)
                : factors.stream().map(factor -> rate * factor).toList();
        // One coupling step for all, or the pulls would not cancel in the centre (Boffi & Slotine 2020, sec. 3.4).
        double commonRate = Collections.min(learningRates);
        boolean exchanges = period.exchangesBefore(state.rounds());
        Pull pull = exchanges ? pull(rules, decided, gains, commonRate) : Pull.none(gains.length);
        boolean isWhole = decided.couplingRate().isPresent() && ElasticPull.isWhole(pull.strength());
        RoundPlan plan = new RoundPlan(
                state.rounds(),
                decided.steps(),
                isWhole ? 0 : pull.strength(),
                exchanges ? commonRate * rules.velocityGain() : 0,
                factors,
                isWhole || (exchanges && rules.rule().beginsAtQuorum()),
                decided.isSteered() ? statistics.get() : null,
                rules.delay().of(step, decided.steps()));
        double lastRate = agentRules.learningRate().at(step + plan.localSteps() - 1)
                * (factors.isEmpty() ? 1 : Collections.min(factors));
        return new RoundStart(decided, pull, plan, step + decided.steps(), learningRates, lastRate);
    }

    static Pull pull(QuorumRules rules, RoundRule.Round decided, double[] gains, double rate) {
        return Pull.of(gains, decided.couplingRate().orElse(rate), rate)
                .within(rules.betaLimit(), gains.length / rules.groups().count());
    }

    /** Returns the schedule's mean rate in this round, without the steered factor. */
    double scheduledRate() {
        return (Collections.min(learningRates) + lastRate) / 2 / decided.rateFactor();
    }
}
