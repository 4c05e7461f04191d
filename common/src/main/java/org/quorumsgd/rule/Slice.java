package org.quorumsgd.rule;

import java.util.List;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.vector.Vector;

/**
 * Consecutive coordinates of all vectors. A user's rule gets the same slices in every placement, with at most 65,536 coordinates each. Their values
 * last only for the call.
 *
 * @param begin the first of these coordinates
 * @param agents the agents' parameters after the round
 * @param centre their mean, weighted by their gains of the next round. But see {@link Tensor#isUndiluted}
 * @param earlierCentre their weighted mean before the round
 * @param state the quorum variable that the agents have felt in the round, and the rule's other vectors
 */
public record Slice(int begin, List<Vector> agents, Vector centre, Vector earlierCentre, QuorumState state) {
    public int length() {
        return centre.length();
    }

    /** Returns the first index in this slice that belongs to the tensor. It equals {@link #to} if none does. */
    public int from(Tensor tensor) {
        return indexOf(tensor.begin());
    }

    /** Returns the index after the last one. */
    public int to(Tensor tensor) {
        return indexOf(tensor.end());
    }

    private int indexOf(int coordinate) {
        return Math.max(0, Math.min(length(), coordinate - begin));
    }
}
