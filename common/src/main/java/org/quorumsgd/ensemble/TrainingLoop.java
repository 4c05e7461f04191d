package org.quorumsgd.ensemble;

import java.util.Map;
import java.util.OptionalDouble;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Split;
import org.quorumsgd.vector.Vector;

/** A driver's loop over rounds. */
public interface TrainingLoop {
    /**
     * One round.
     *
     * @throws DivergedException when a loss, gradient, parameter or the quorum is no longer finite; the loop then still holds the
     *     last good round
     */
    RoundRecord advance();

    /** Does one round. If it evaluates each agent's own model, that happens on the stopwatch, so that it need not count as training. */
    default RoundRecord advance(Stopwatch evaluation) {
        return advance();
    }

    /** Judges the reported model on a whole split; shards are added in agent order. */
    EvaluationSums evaluate(Split split);

    /** Gives a value of the reported model to the {@link AgentLearningRates#scheduler}, which the loop must have. It acts from the next round on. */
    default void stepScheduler(double value) {
        throw new UnsupportedOperationException("a scheduler that reacts to evaluations");
    }

    /** What has to be kept to go on after the last round; there is nothing after a divergence. */
    TrainingState state();

    /** The model that stands for all agents: what is judged and saved. */
    Model reported();

    /** Rounds done so far. */
    int rounds();

    /** Local steps that each agent has done so far; where agents go in their own time the mean over them. */
    long step();

    /** The common signal, shape (n,), after the last round. */
    Vector quorum();

    /** Returns the factor of the next round's outer step, unless the period is fixed. */
    default OptionalDouble nextPull() {
        return OptionalDouble.empty();
    }

    /** Returns the factor on the agents' learning rate in the next round, if it is steered. */
    default OptionalDouble nextRateFactor() {
        return OptionalDouble.empty();
    }

    /** Returns the last round's {@code UpdateAlignment.usefulAgents}, if at least three agents began it at one point. */
    default OptionalDouble usefulAgents() {
        return OptionalDouble.empty();
    }

    /** Returns what the coupling rule has reported of the last round; with several groups, of the first. */
    default Map<String, Double> ruleNumbers() {
        return Map.of();
    }

    /** Returns the rounds that the run has in all, as far as that is known now. Only a steered run comes to have more than at its start. */
    default long plannedRounds(long atStart) {
        return atStart;
    }
}
