package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.global.torch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.Divergence;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.agent.WeightDecay;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.engine.ForwardingObjective;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.OutputGradient;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.Losses;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.optimise.Adam;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** The parts of a step on a device that is not the host. */
@Tag("native")
final class LazyStepTest {
    private final DeviceMemory lazy = new DeviceMemory(LazyDevice.DEVICE);

    @Test
    void aMisplacedTensorIsRejected() {
        DeviceVector onHost = new DeviceMemory(TorchDevice.CPU).vector(HeapVector.zeros(3));

        assertThatThrownBy(() -> lazy.vector(HeapVector.zeros(3)).axpy(1, onHost))
                .hasMessageContaining("lazy");
    }

    @ParameterizedTest
    @EnumSource(TrainingLoss.class)
    void everyLossStaysOnTheDeviceAndHasTheGradientOfJava(TrainingLoss name) {
        NetworkLoss loss = name == TrainingLoss.CROSS_ENTROPY
                ? new CrossEntropy(3, true, 0.1)
                : Losses.of(name, name == TrainingLoss.TWEEDIE ? List.of(1.3) : List.of(0.1, 0.7));
        ExampleBatch batch = new ExampleBatch(
                new InputBatch(new float[0], Map.of()),
                new float[] {1, 0, 2, 1},
                new float[] {1, 2, 0.5f, 3},
                new float[] {0, 0.3f, -1, 0.1f},
                new float[0],
                4);
        float[] outputs = new float[4 * loss.outputs()];
        for (int i = 0; i < outputs.length; i++) {
            outputs[i] = (float) (2 * Math.sin(i));
        }
        OutputGradient expected = OutputGradient.of(loss, outputs, batch);

        try (PointerScope passing = new PointerScope();
                DeviceSums sums = new DeviceSums(lazy)) {
            Tensor leaf = lazy.upload(outputs, 4, loss.outputs());
            leaf.set_requires_grad(true);
            lazy.crossings().take();
            TorchLoss found = TorchLoss.of(loss, leaf, batch, lazy);

            assertThat(lazy.crossings().take())
                    .as("targets, weights and offsets")
                    .isEqualTo(3 * 4 * Float.BYTES);
            assertThat(4 * sums.read().loss()).isCloseTo(expected.lossSum(), within(1e-4));
            Tensor gradient = torch.grad(
                            new TensorVector(found.differentiable().mul(new Scalar(4))), new TensorVector(leaf))
                    .get(0);
            assertThat(lazy.download(gradient)).containsExactly(expected.gradient(), within(1e-5f));
        }
    }

    @Test
    void unusedRowsOfALargeEmbeddingStayAsTheyAre() {
        float[][] gradients = {{1, 2, 0, 0, 0, 0, 0}, {1, 0, 0, 3, 1, 0, 0}, {0, 1, 1, 0, 0, 0, 0}};

        assertThat(round(new DeviceResidence(lazy), gradients)
                        .state()
                        .position()
                        .hostValues())
                .containsExactly(
                        round(Residence.HOST, gradients).state().position().hostValues(), within(1e-6f))
                .endsWith(1, 1);
    }

    @Test
    void aDivergenceIsTracedToItsStep() {
        float[][] gradients = {new float[7], {0, 0, Float.NaN, 0, 0, 0, 0}, new float[7]};

        Divergence found = round(new DeviceResidence(lazy), gradients).divergence();

        assertThat(found).isEqualTo(round(Residence.HOST, gradients).divergence());
        assertThat(found).extracting(Divergence::step).isEqualTo(1L);
    }

    @SuppressWarnings("NullAway") // a round calls nothing that is forwarded
    private static RoundResult round(Residence residence, float[][] gradients) {
        Objective given = new ForwardingObjective(null) {
            @Override
            public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
                gradient.assign(gradients[(int) step]);
                return 0;
            }

            @Override
            public Residence residence() {
                return residence;
            }

            @Override
            public List<ParameterBlock> blocks() {
                return List.of(
                        new ParameterBlock("dense", 1),
                        new ParameterBlock("embedding", 6, ParameterBlock.Kind.WEIGHT, 2));
            }
        };
        Vector ones = HeapVector.owning(new float[] {1, 1, 1, 1, 1, 1, 1});
        return AgentRound.run(
                new AgentState(0, 0, ones, ones.zeros(), HeapVector.zeros(0)),
                new RoundPlan(0, gradients.length, 0, 0, List.of()),
                new CommonSignal(ones, ones.zeros()),
                new AgentRules(
                        new Adam(0.9, 0.999, 1e-8),
                        new ConstantSchedule(0.1),
                        new GradientClip(2),
                        new WeightDecay(0.5)),
                given);
    }
}
