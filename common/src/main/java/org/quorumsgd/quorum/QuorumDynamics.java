package org.quorumsgd.quorum;

import java.io.Serializable;
import java.util.function.DoubleSupplier;
import org.quorumsgd.vector.Vector;

/**
 * How the quorum variable moves from one round to the next: q' = g(q, centre), any filter of the centre (Boffi &amp; Slotine 2020,
 * sec. 6 and App. A).
 */
public interface QuorumDynamics extends Serializable {
    /** The state before the first round: the quorum variable at the centre, at rest. */
    default QuorumState start(Vector centre) {
        return QuorumState.of(centre);
    }

    /** Whether agents go to the quorum variable before a round's first gradient, and no gain pulls them. */
    default boolean agentsBeginAtQuorum() {
        return false;
    }

    /**
     * Whether the state moves after a round, where agents go on without an exchange for several. A filter moves by where the centre stood at the
     * exchange.
     *
     * @param exchanged whether the round began with an exchange
     * @param exchangesNext whether the next one will
     */
    default boolean movesAfter(boolean exchanged, boolean exchangesNext) {
        return exchanged;
    }

    /**
     * The state of the next round; the arguments stay as they are.
     *
     * @param state q_r, the signal that the agents felt in the round that just ended
     * @param centre c_r, the centre of the agents before that round
     * @param nextCentre c_{r+1}, the centre that the next round begins with
     * @param beta p alpha = p eta k of the round that just ended
     * @param agentsLearningRate eta of its last step, the smallest of all agents
     */
    QuorumState next(QuorumState state, Vector centre, Vector nextCentre, double beta, double agentsLearningRate);

    /**
     * Dynamics that take the next step of these coordinate by coordinate, and so can take it slice by slice.
     *
     * @param lag |c_r - q_r|, computed when asked for
     */
    default QuorumDynamics byCoordinate(DoubleSupplier lag) {
        return this;
    }

    /** Returns the dynamics with a share in [0, 1] of their momentum. At 0 they forget their earlier moves. */
    default QuorumDynamics withMomentumShare(double share) {
        return this;
    }

    /** Returns the step of an outer optimiser for which the agents' move from the quorum variable counts so many times. */
    default QuorumDynamics pulledBy(double factor) {
        if (factor == 1) {
            return this;
        }
        return (state, centre, nextCentre, beta, rate) -> {
            Vector target = state.quorum().copy();
            target.moveTowards(nextCentre, (float) factor);
            return next(state, centre, target, beta, rate);
        };
    }
}
