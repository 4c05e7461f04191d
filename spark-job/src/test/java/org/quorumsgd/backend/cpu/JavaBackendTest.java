package org.quorumsgd.backend.cpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.rng.UniformRandomProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.backend.torch.TorchBackend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkBackend;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** The table preset with every kind of input, against libtorch's automatic differentiation. */
final class JavaBackendTest {
    private static final int BATCH = 13;

    private static final List<Input> INPUTS = List.of(
            new Input.Floats(Input.DENSE, List.of(5)),
            new Input.Sparse(Preprocessing.LOOKUPS, 12, List.of(4, 1, 7)),
            new Input.Indices("column_3", 20),
            new Input.Sparse("column_4", 5000));

    private static Configuration configuration(double dropout) {
        return ConfigurationLoader.fromText(
                "data.path = rows, model { preset = table, hidden = [32, 9], l2 = 0.01, dropout = " + dropout + " }",
                "test",
                List.of());
    }

    private static ExampleBatch batch() {
        UniformRandomProvider random = RandomStreams.ofKey(2);
        InputBatch inputs = InputBatch.empty(INPUTS, BATCH);
        inputs.sparse(Preprocessing.LOOKUPS).chain(new byte[] {0, -1, -1, 0, 0, 1, 1, 0, 0, -1, -1, 0});
        float[] targets = new float[BATCH];
        for (int b = 0; b < BATCH; b++) {
            for (int j = 0; j < 5; j++) {
                inputs.dense()[5 * b + j] = random.nextFloat(-2, 2);
            }
            for (Input input : INPUTS.subList(1, INPUTS.size())) {
                boolean isIndex = input instanceof Input.Indices;
                for (int entry = random.nextInt(isIndex ? 2 : 5); entry > 0; entry--) {
                    inputs.sparse(input.name())
                            .add(random.nextInt(input.size()), isIndex ? 1 : random.nextFloat(-1, 1));
                }
                inputs.sparse(input.name()).endRow();
            }
            targets[b] = random.nextInt(3);
        }
        return new ExampleBatch(inputs, targets);
    }

    /** Returns initial values that have moved, so that no gate is 1 and no bias is 0. */
    private static Model model(Architecture architecture) {
        Model model = architecture.initialModel(3);
        UniformRandomProvider random = RandomStreams.ofKey(4);
        float[] values = model.parameters().hostValues().clone();
        for (int j = 0; j < values.length; j++) {
            values[j] += random.nextFloat(-0.1f, 0.1f);
        }
        return new Model(HeapVector.owning(values), model.statistics());
    }

    static Stream<NetworkLoss> losses() {
        return Stream.of(new CrossEntropy(3), new Squared());
    }

    @ParameterizedTest
    @MethodSource("losses")
    void gradientsAndOutputsAreThoseOfLibtorch(NetworkLoss loss) {
        Configuration configuration = configuration(0);
        Architecture architecture = Presets.of(configuration, INPUTS, loss.outputs());
        Model model = model(architecture);
        Vector expected = model.parameters().zeros();
        Vector found = model.parameters().copy(); // it is to be overwritten
        NetworkBackend reference = TorchBackend.of(configuration);
        reference.enable();
        try (NetworkComputation torch = reference.open(architecture, loss);
                NetworkComputation java = JavaBackend.of(configuration).open(architecture, loss)) {
            assertThat(java.gradient(batch(), 1, model.parameters(), model.statistics(), found))
                    .isCloseTo(
                            torch.gradient(batch(), 1, model.parameters(), model.statistics(), expected), within(1e-5));
            assertThat(found.hostValues()).containsExactly(expected.hostValues(), within(1e-5f));
            torch.load(model);
            java.load(model);
            assertThat(java.outputs(batch(), 0)).containsExactly(torch.outputs(batch(), 0), within(1e-5f));
        }
    }

    /** A penalty on the embedding would give every row a gradient, and so defeat the sparse updates. */
    @Test
    void aLargeEmbeddingHasAGradientOnlyInItsUsedRows() {
        List<Input> inputs = List.of(INPUTS.get(0), new Input.Indices("user", 40_000));
        Architecture architecture = Presets.of(configuration(0), inputs, 1);
        InputBatch row = InputBatch.empty(inputs, 1);
        row.sparse("user").add(39_999, 1);
        row.sparse("user").endRow();
        Model model = model(architecture);
        Vector gradient = model.parameters().zeros();
        try (NetworkComputation java = JavaBackend.of(configuration(0)).open(architecture, new Squared())) {
            java.gradient(new ExampleBatch(row, new float[] {1}), 1, model.parameters(), model.statistics(), gradient);
        }
        int index = architecture.blocks().stream()
                .map(ParameterBlock::sparseRow)
                .toList()
                .indexOf(16);
        int begin = architecture.parameters().get(index).offset();
        assertThat(IntStream.range(0, 40_000).filter(r -> gradient.hostValues()[begin + 16 * r] != 0))
                .containsExactly(39_999);
    }

    /** With the same key the same values are dropped, so a central difference along the gradient g gives |g|^2. */
    @Test
    void theGradientWithDropoutIsTheDerivativeOfItsLoss() {
        Configuration configuration = configuration(0.3);
        Architecture architecture = Presets.of(configuration, INPUTS, 1);
        Model model = model(architecture);
        try (NetworkComputation java = JavaBackend.of(configuration).open(architecture, new Squared())) {
            Vector gradient = model.parameters().zeros();
            double loss = java.gradient(batch(), 7, model.parameters(), model.statistics(), gradient);
            float h = (float) (0x1p-11 / gradient.norm());
            double[] losses = new double[2];
            for (int side = 0; side < 2; side++) {
                Vector moved = model.parameters().copy();
                moved.axpy(side == 0 ? h : -h, gradient);
                losses[side] = java.gradient(batch(), 7, moved, model.statistics(), gradient.zeros());
            }
            double slope = gradient.dot(gradient);
            assertThat((losses[0] - losses[1]) / (2 * h)).isCloseTo(slope, within(5e-3 * slope));
            assertThat(java.gradient(batch(), 8, model.parameters(), model.statistics(), gradient))
                    .isNotEqualTo(loss);
        }
    }
}
