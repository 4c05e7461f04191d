package org.quorumsgd.ensemble;

import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.coupling.Gains;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.schedule.Delay;
import org.quorumsgd.schedule.Pacing;
import org.quorumsgd.schedule.RoundRule;

/**
 * The driver's side of an algorithm: how strongly the agents are coupled, and to what.
 *
 * @param gains k^j of the agents
 * @param velocityGain k_2, the gain of the pull to the mean velocity; 0 couples positions only
 * @param betaLimit beta = p eta k is kept at or below it; infinite: no limit
 * @param rule moves the quorum variable, and may change the gains
 * @param groups within which agents are coupled; each has a quorum variable of its own, and p above is its size
 * @param roundRule decides each round; null for a fixed period
 * @param merging says where a steered run takes no plain mean of the agents
 * @param delay of the exchanges, which needs agents that begin every round at the quorum variable
 * @param isPiecewise whether the exchanges work in {@link org.quorumsgd.vector.Piecewise pieces}
 */
public record QuorumRules(
        Gains gains,
        double velocityGain,
        double betaLimit,
        CouplingRule rule,
        AgentLearningRates learningRates,
        Judging judging,
        Reporting reporting,
        Groups groups,
        @Nullable RoundRule roundRule,
        Merging merging,
        Delay delay,
        boolean isPiecewise) {

    /** Does the same for any rule of the rounds. */
    public QuorumRules decidedBy(RoundRule other, Merging how) {
        return with(other, how, delay, isPiecewise);
    }

    /** Returns these rules with another delay. */
    public QuorumRules delayedBy(Delay other) {
        return with(roundRule, merging, other, isPiecewise);
    }

    /** Returns these rules with exchanges that do or do not work in pieces. */
    public QuorumRules piecewise(boolean inPieces) {
        return with(roundRule, merging, delay, inPieces);
    }

    private QuorumRules with(@Nullable RoundRule rounds, Merging how, Delay delayed, boolean inPieces) {
        return new QuorumRules(
                gains,
                velocityGain,
                betaLimit,
                rule,
                learningRates,
                judging,
                reporting,
                groups,
                rounds,
                how,
                delayed,
                inPieces);
    }

    /** Makes rules that follow given dynamics with a fixed period. */
    public QuorumRules(
            Gains gains,
            double velocityGain,
            double betaLimit,
            QuorumDynamics dynamics,
            AgentLearningRates learningRates,
            Judging judging,
            Reporting reporting,
            Groups groups) {
        this(
                gains,
                velocityGain,
                betaLimit,
                new DynamicsRule(dynamics),
                learningRates,
                judging,
                reporting,
                groups,
                null,
                Merging.MEAN,
                Delay.NONE,
                false);
    }

    /** Coupling through positions, one learning rate, the quorum variable reported. */
    public static QuorumRules of(Gains gains, QuorumDynamics dynamics) {
        return new QuorumRules(
                gains,
                0,
                Double.POSITIVE_INFINITY,
                dynamics,
                AgentLearningRates.SAME,
                Judging.NEVER,
                Reporting.QUORUM,
                Groups.ONE);
    }

    /** Returns the rule of the rounds if it is of this kind, and otherwise null. */
    public @Nullable Pacing pacing() {
        return roundRule instanceof Pacing pacing ? pacing : null;
    }

    public Coupled coupled() {
        return velocityGain == 0 ? Coupled.POSITION : Coupled.POSITION_AND_VELOCITY;
    }
}
