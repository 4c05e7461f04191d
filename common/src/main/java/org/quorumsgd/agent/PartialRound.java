package org.quorumsgd.agent;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * An agent after some steps of a round.
 *
 * @param lossSum the sum of those steps' losses; after a divergence, the last one alone
 * @param gradientNormSum the same for the norms of their gradients
 */
public record PartialRound(
        AgentState state,
        double lossSum,
        double gradientNormSum,
        @Nullable Divergence divergence) implements Serializable {

    static PartialRound before(AgentState state) {
        return new PartialRound(state, 0, 0, null);
    }
}
