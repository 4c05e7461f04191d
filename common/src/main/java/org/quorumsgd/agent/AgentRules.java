package org.quorumsgd.agent;

import java.io.Serializable;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.schedule.Schedule;

/**
 * How an agent moves on its own.
 *
 * @param learningRate eta as a function of the agent's step, before the factor that a round's plan may carry
 * @param clip what is done to a large gradient before the step
 * @param decay of weights, beside the step
 * @param compression of what it tells the others
 */
public record AgentRules(
        Optimiser optimiser, Schedule learningRate, GradientClip clip, WeightDecay decay, Compression compression)
        implements Serializable {
    /** Positions travel whole. */
    public AgentRules(Optimiser optimiser, Schedule learningRate, GradientClip clip, WeightDecay decay) {
        this(optimiser, learningRate, clip, decay, Compression.NONE);
    }

    /** Without decay. */
    public AgentRules(Optimiser optimiser, Schedule learningRate, GradientClip clip) {
        this(optimiser, learningRate, clip, WeightDecay.NONE);
    }

    /** Gradients are taken as they are. */
    public AgentRules(Optimiser optimiser, Schedule learningRate) {
        this(optimiser, learningRate, GradientClip.NONE);
    }
}
