package org.quorumsgd.agent;

import org.quorumsgd.compress.Compression;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * What compression leaves out of a message stays with the agent and is sent later (Seide et al. 2014; Stich et al. 2018).
 *
 * <pre>
 *   xhat' = b + Q(D + e)          what the others know of the agent; D is its way in the round
 *   e'    = D + e - Q(D + e)      = x' - xhat', so it takes no vector of its own
 * </pre>
 *
 * An agent that steps on from where it stands has b = xhat, and x' - b is D + e as it is. The pull is part of D and acts on x, so it takes
 * the share alpha off the agents' mean e; acting on xhat it would lose nothing, but be unstable for large alpha.
 *
 * <p>A delayed agent takes steps after its message, which are part of e too (the merge of CoCoD-SGD, Shen et al. 2019).
 *
 * <p>One that begins at the quorum has b = q and begins at q + e (error reset, Xie et al. 2020): from q it would go the untold way once
 * more in every round, and overshoot when all of that is told.
 */
public final class ErrorFeedback {
    private ErrorFeedback() {}

    /**
     * b, for the agent and for those who receive its message.
     *
     * @param known xhat before the round
     */
    public static Vector base(RoundPlan plan, CommonSignal signal, Vector known) {
        return plan.fromQuorum() ? signal.position() : known;
    }

    /**
     * Returns q + e in a vector that the steps may write.
     *
     * @param position the agent's, in the memory where it computes
     */
    static Vector atQuorum(AgentState before, Vector position, Vector quorum, Residence here) {
        if (before.estimate().length() == 0) {
            return here.overwritten(position, quorum);
        }
        Vector sum = here.writable(position);
        sum.rebase(before.estimate(), quorum);
        return sum;
    }

    /** The result with its message; the norm of its update is |xhat' - xhat|, as all measures are of estimates. */
    static RoundResult tell(
            AgentState before, RoundResult result, RoundPlan plan, CommonSignal signal, Compression compression) {
        if (compression.isNone()) {
            return result;
        }
        float[] base = base(plan, signal, before.knownPosition()).hostValues();
        byte[][] message = compression.message(result.state().position().hostValues(), base);
        Vector estimate = HeapVector.owning(compression.received(base, message));
        return new RoundResult(
                result.state().estimatedAt(estimate),
                result.trainLoss(),
                result.gradientNorm(),
                Math.sqrt(estimate.squaredDistance(before.knownPosition())),
                null,
                result.deviceBytes(),
                message);
    }
}
