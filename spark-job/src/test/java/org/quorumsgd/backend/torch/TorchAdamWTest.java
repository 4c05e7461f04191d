package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.AdamW;
import org.bytedeco.pytorch.AdamWOptions;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorVector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.WeightDecay;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.ensemble.LocalEnsemble;
import org.quorumsgd.ensemble.QuorumLoop;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.optimise.Adam;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.problem.NoisyQuadratic;
import org.quorumsgd.quorum.InstantMean;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.vector.HeapVector;

@Tag("native")
final class TorchAdamWTest {
    private static final double LEARNING_RATE = 0.003;

    /** With its defaults, on the same minibatches, each at its own position. */
    @Test
    void anAgentMovesAsLibtorchsOwnAdamW() {
        TorchLibrary.enable();
        NoisyQuadratic problem = new NoisyQuadratic(new RandomStreams(3), 50, 1, 1, 4, 0.5, 0);
        AgentRules rules = new AgentRules(
                new Adam(0.9, 0.999, 1e-8),
                new ConstantSchedule(LEARNING_RATE),
                GradientClip.NONE,
                new WeightDecay(0.01));
        QuorumRules alone = QuorumRules.of(new EqualGains(new ConstantSchedule(0)), new InstantMean());
        QuorumLoop loop = new QuorumLoop(new LocalEnsemble(problem, 1, rules, alone.coupled()), rules, alone, 1);
        Objective objective = problem.open(0);
        try (PointerScope passing = new PointerScope()) {
            Tensor x = Tensor.create(problem.start(0).position().hostValues()).requires_grad_(true);
            AdamW optimiser = new AdamW(new TensorVector(x), new AdamWOptions(LEARNING_RATE));
            for (int step = 0; step < 100; step++) {
                HeapVector gradient = HeapVector.zeros(50);
                objective.gradient(step, HeapVector.owning(HostArrays.of(x.detach())), HeapVector.zeros(0), gradient);
                optimiser.zero_grad();
                x.mul(Tensor.create(gradient.hostValues())).sum().backward();
                optimiser.step();
                loop.advance();
                assertThat(loop.centre().hostValues()).containsExactly(HostArrays.of(x.detach()), within(1e-6f));
            }
        }
        assertThat(loop.centre().squaredDistance(problem.start(0).position())).isGreaterThan(0.1);
    }
}
