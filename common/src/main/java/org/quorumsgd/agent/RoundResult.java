package org.quorumsgd.agent;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * What one round made of an agent.
 *
 * @param state the new state, or the old one when the round diverged
 * @param trainLoss mean of the minibatch losses over the local steps
 * @param gradientNorm mean Euclidean norm of the minibatch gradients over the local steps
 * @param updateNorm |x' - x|, how far the round moved the agent
 * @param divergence what became non-finite, or null
 * @param deviceBytes bytes that crossed between host and device for the round; 0 for an agent that computes in host memory
 * @param message see {@link ErrorFeedback}; without parts where nothing is compressed, or the round diverged
 * @param notes the model's own numbers over the local steps
 */
@SuppressWarnings("ArrayRecordComponent") // bare arrays travel fast
public record RoundResult(
        AgentState state,
        double trainLoss,
        double gradientNorm,
        double updateNorm,
        @Nullable Divergence divergence,
        long deviceBytes,
        byte[][] message,
        NamedMeans notes)
        implements Serializable {
    private static final byte[][] NO_MESSAGE = {};

    /** Without notes. */
    public RoundResult(
            AgentState state,
            double trainLoss,
            double gradientNorm,
            double updateNorm,
            @Nullable Divergence divergence,
            long deviceBytes,
            byte[][] message) {
        this(state, trainLoss, gradientNorm, updateNorm, divergence, deviceBytes, message, NamedMeans.NONE);
    }

    /** Without a message. */
    public RoundResult(
            AgentState state,
            double trainLoss,
            double gradientNorm,
            double updateNorm,
            @Nullable Divergence divergence,
            long deviceBytes) {
        this(state, trainLoss, gradientNorm, updateNorm, divergence, deviceBytes, NO_MESSAGE);
    }

    /** Of an agent that has not done anything yet. */
    public static RoundResult ofStart(AgentState start) {
        return new RoundResult(start, Double.NaN, Double.NaN, Double.NaN, null, 0);
    }

    /** Returns this result for an agent that has gone on after its message, and has moved so many more bytes. */
    RoundResult endingAt(AgentState end, long moreBytes) {
        return new RoundResult(
                end, trainLoss, gradientNorm, updateNorm, divergence, deviceBytes + moreBytes, message, notes);
    }

    RoundResult with(NamedMeans other) {
        return new RoundResult(state, trainLoss, gradientNorm, updateNorm, divergence, deviceBytes, message, other);
    }
}
