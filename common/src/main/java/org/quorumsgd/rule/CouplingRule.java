package org.quorumsgd.rule;

import java.io.Serializable;
import java.util.Optional;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.vector.Vector;

/**
 * How agents are coupled in synchronous training. A configuration names such a class in {@code algorithm}; see docs/rules.md.
 *
 * <p>The class needs a public constructor without parameters, or one that takes a {@code config.RuleSettings} and there declares its options,
 * defaults and checks. It is made anew at any time, and copies of it run in several threads and JVMs. So its fields must not change: keep numbers
 * in {@link Round#memory}, and vectors in the {@link QuorumState}.
 */
public interface CouplingRule extends Serializable {
    /** Returns how the quorum variable moves after this round. The driver calls this, and applies the result where the parameters lie. */
    Update update(Round round);

    /** Returns whether agents begin each round at the quorum variable, as in local SGD. Otherwise {@code coupling.gain} pulls them, as in QSGD. */
    default boolean beginsAtQuorum() {
        return true;
    }

    /** Returns whether the quorum variable trails pulled agents, as in EASGD. An automatic gain is then about 1 / p of the strongest. */
    default boolean lags() {
        return false;
    }

    /**
     * Returns each agent's gain for the next round, and is called before {@link #update}. Their mean pulls all agents, and {@link Slice#centre} is
     * weighted by them. A rule that begins at the quorum variable has none.
     */
    default double[] gains(Round round) {
        return round.gains();
    }

    /** Returns the state before the first round for some coordinates of the agents' centre. Its vectors are all that the rule keeps in memory. */
    default QuorumState start(Vector centre) {
        return QuorumState.of(centre);
    }

    /** Returns why its settings are expected to diverge, in one sentence. The run warns of that. */
    default Optional<String> instability() {
        return Optional.empty();
    }
}
