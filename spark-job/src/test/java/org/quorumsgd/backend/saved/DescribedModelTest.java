package org.quorumsgd.backend.saved;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.rng.UniformRandomProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.onnx.OnnxGraph;
import org.quorumsgd.backend.onnx.OnnxInputs;
import org.quorumsgd.backend.onnx.OnnxModel;
import org.quorumsgd.backend.onnx.OnnxProto;
import org.quorumsgd.backend.torch.TorchBackend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.learning.AveragingComputation;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureBuilder;
import org.quorumsgd.model.network.Initializer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.ParameterSpec;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Poisson;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.predict.Members;
import org.quorumsgd.predict.StateDict;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** A new network is a description and nothing else: {@link #residual} is all that this test adds to the product. */
@Tag("native")
final class DescribedModelTest {
    private static final int BATCH = 5;
    private static final int ENTRIES = 3;
    private static final Input.Floats IMAGE = new Input.Floats(Input.DENSE, List.of(2, 9, 8));
    private static final List<Input> INPUTS =
            List.of(IMAGE, new Input.Indices("city", 7), new Input.Sparse("words", 11));
    private static final Configuration TORCH =
            ConfigurationLoader.fromText("model { backend = torch, l2 = 0.01 }", "test", List.of());

    /** A residual block with a stride and a projected shortcut, joined with gates and embeddings. */
    private static Architecture residual(int outputs) {
        ArchitectureBuilder net = Architecture.builder(INPUTS);
        String stem = net.add(Op.Activation.SILU, net.add(new Op.Conv2d(3, 3, 1, 1, Initializer.he(18)), Input.DENSE));
        String x = net.add(new Op.BatchNorm(), net.add(new Op.Conv2d(4, 3, 2, 1, Initializer.he(27)), stem));
        x = net.add(new Op.Add(), net.dropout(0.2, x), net.add(new Op.Conv2d(4, 1, 2, 0, Initializer.he(3)), stem));
        x = net.add(
                new Op.Concat(),
                net.flatten(net.add(new Op.MaxPool(3, 2, 1), x)),
                net.add(new Op.Gate(3), net.add(new Op.GlobalAveragePool(), x)),
                net.add(new Op.GatedEmbedding(4, List.of(2, 5, 4), 2, Initializer.normal(1)), "words"),
                net.add(new Op.Embedding(3, Initializer.normal(1)), "city"),
                net.dropout(0.3, net.add(new Op.Embedding(5, Initializer.uniform(1)), "words")));
        x = net.add(new Op.Linear(6, Initializer.he(net.width(x)), Initializer.uniform(0.1)), x);
        x = net.add(Op.Activation.RELU, net.add(new Op.BatchNorm(), x));
        net.add(new Op.Linear(outputs, Initializer.xavier(6, outputs), Initializer.uniform(0.1)), x);
        return net.build();
    }

    /** Example 0 has no entries, and other examples repeat indices. */
    private static ExampleBatch batch(int entries) {
        UniformRandomProvider random = RandomStreams.ofKey(1);
        InputBatch inputs = InputBatch.empty(INPUTS, BATCH);
        for (int j = 0; j < inputs.dense().length; j++) {
            inputs.dense()[j] = random.nextFloat() - 0.5f;
        }
        for (int b = 0; b < BATCH; b++) {
            if (b > 0 && entries > 0) {
                inputs.sparse("city").add(6 - b / 2, 1);
            }
            for (int entry = 0; entry < Math.min(b, entries); entry++) {
                inputs.sparse("words").add(b + entry / 2 * 6, 2 * random.nextFloat() - 1);
            }
            inputs.sparse().values().forEach(SparseRows::endRow);
        }
        return new ExampleBatch(inputs, new float[] {0, 1, 2, 1, 0});
    }

    /** Members with their own parameters, whose gates differ and whose running statistics have moved. */
    private static Model model(Architecture network, NetworkLoss loss, int members) {
        List<Model> models = new ArrayList<>();
        try (NetworkComputation torch = TorchBackend.of(TORCH).open(network, loss)) {
            for (int member = 1; member <= members; member++) {
                Model model = network.initialModel(member);
                float[] values = model.parameters().hostValues();
                IntStream.range(0, values.length).forEach(j -> values[j] += 0.05f * (j % 3));
                model = new Model(HeapVector.owning(values), model.statistics());
                torch.gradient(
                        batch(ENTRIES),
                        member,
                        model.parameters(),
                        model.statistics(),
                        model.parameters().zeros());
                models.add(model);
            }
        }
        return Model.ensembleOf(models);
    }

    static Stream<Object[]> models() {
        return Stream.of(
                new Object[] {new CrossEntropy(3), 1, ENTRIES},
                new Object[] {new CrossEntropy(3), 1, 0},
                new Object[] {new CrossEntropy(3), 3, ENTRIES},
                new Object[] {new Squared(), 2, ENTRIES},
                new Object[] {new Poisson(), 2, ENTRIES});
    }

    @ParameterizedTest
    @MethodSource("models")
    void libtorchAndOnnxRuntimeAgreeOnEveryOperation(NetworkLoss loss, int members, int entries) throws OrtException {
        Architecture network = residual(loss.outputs());
        assertThat(network.nodes().stream().<Class<?>>map(node -> node.op().getClass()))
                .contains(Op.class.getPermittedSubclasses());
        Model model = model(network, loss, members);
        float[] expected;
        try (NetworkComputation torch =
                AveragingComputation.of(TorchBackend.of(TORCH).open(network, loss), network.parameterCount(), loss)) {
            torch.load(model);
            expected = torch.outputs(batch(entries), 0);
        }
        for (int i = 0; i < expected.length; i++) {
            expected[i] = (float) loss.link().prediction(expected[i]);
        }
        assertThat(expected[0]).isNotCloseTo(expected[loss.outputs()], within(1e-3f));

        Members all = Members.of(network, model.parameters(), model.statistics());
        assertThat(onnxRuntime(all, loss, batch(entries).inputs())).containsExactly(expected, within(1e-5f));
    }

    private static float[] onnxRuntime(Members members, NetworkLoss loss, InputBatch batch) throws OrtException {
        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        OnnxGraph graph = new OnnxGraph();
        String dense = graph.input(OnnxModel.INPUT, OnnxProto.Type.FLOAT, 2, 9, 8);
        Map<String, OnnxTensor> feeds = new HashMap<>();
        feeds.put(
                dense,
                OnnxTensor.createTensor(environment, FloatBuffer.wrap(batch.dense()), new long[] {BATCH, 2, 9, 8}));
        Map<String, List<OnnxInputs.Entries>> sparse = new HashMap<>();
        for (String name : batch.sparse().keySet()) {
            SparseRows rows = batch.sparse(name);
            long[][] indices = new long[BATCH][ENTRIES];
            float[][] values = new float[BATCH][ENTRIES];
            for (int b = 0; b < BATCH; b++) {
                for (int j = rows.begin(b); j < rows.begin(b + 1); j++) {
                    indices[b][j - rows.begin(b)] = rows.indices()[j];
                    values[b][j - rows.begin(b)] = rows.values()[j];
                }
            }
            sparse.put(
                    name,
                    List.of(new OnnxInputs.Entries(
                            graph.input(name + ".indices", OnnxProto.Type.INT64, "k"),
                            graph.input(name + ".values", OnnxProto.Type.FLOAT, "k"))));
            feeds.put(name + ".indices", OnnxTensor.createTensor(environment, indices));
            feeds.put(name + ".values", OnnxTensor.createTensor(environment, values));
        }
        OnnxModel.predict(graph, new OnnxInputs(dense, sparse, Optional.empty()), members, loss);
        try (OrtSession session = environment.createSession(OnnxRuntime.bytes(graph, loss.outputs()));
                OrtSession.Result result = session.run(feeds)) {
            return ((OnnxTensor) result.get(0)).getFloatBuffer().array();
        } finally {
            feeds.values().forEach(OnnxTensor::close);
        }
    }

    @Test
    void theGradientOfEachArrayIsTheSlopeOfTheLossWithTheSameDropout() {
        Architecture network = residual(3);
        Model model = network.initialModel(2);
        try (NetworkComputation torch = TorchBackend.of(TORCH).open(network, new CrossEntropy(3))) {
            Vector gradient = model.parameters().zeros();
            double loss = torch.gradient(
                    batch(ENTRIES), 5, model.parameters(), model.statistics().copy(), gradient);
            assertThat(torch.gradient(
                            batch(ENTRIES),
                            6,
                            model.parameters(),
                            model.statistics().copy(),
                            gradient.zeros()))
                    .as("other dropout")
                    .isNotEqualTo(loss);
            for (ParameterSpec spec : network.parameters()) {
                if (spec.kind() == ParameterSpec.Kind.WEIGHT || spec.name().endsWith(".gate")) {
                    float[] g = gradient.hostValues();
                    int steepest = IntStream.range(spec.offset(), spec.offset() + spec.length())
                            .boxed()
                            .max(Comparator.comparing(j -> Math.abs(g[j])))
                            .orElseThrow();
                    double slope = (loss(torch, model, steepest, 1e-3f) - loss(torch, model, steepest, -1e-3f)) / 2e-3;
                    assertThat(Math.abs(slope)).as(spec.name()).isGreaterThan(0.02);
                    assertThat((double) g[steepest]).as(spec.name()).isCloseTo(slope, within(2e-3));
                }
            }
        }
    }

    private static double loss(NetworkComputation torch, Model model, int parameter, float step) {
        float[] moved = model.parameters().hostValues().clone();
        moved[parameter] += step;
        return torch.gradient(
                batch(ENTRIES),
                5,
                HeapVector.owning(moved),
                model.statistics().copy(),
                model.parameters().zeros());
    }

    @Test
    void anEnsembleComesBackFromSafetensorsAndAnyOtherFileIsRejected() throws IOException {
        Architecture network = residual(3);
        Model model = model(network, new CrossEntropy(3), 2);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateDict.write(out, Members.of(network, model.parameters(), model.statistics()), Map.of());
        byte[] file = out.toByteArray();

        Model read = StateDict.read("m", new ByteArrayInputStream(file), network, Collections.nCopies(2, 1.0))
                .model();
        assertThat(read.parameters().hostValues()).isEqualTo(model.parameters().hostValues());
        assertThat(read.statistics().hostValues()).isEqualTo(model.statistics().hostValues());
        assertThatThrownBy(
                        () -> StateDict.read("m", new ByteArrayInputStream(file), network, Collections.nCopies(3, 1.0))
                                .model())
                .hasMessage("Invalid tensor members.2.conv1.bias in m: missing (expected F32 [3])");
        assertThatThrownBy(() -> StateDict.read(
                                "m", new ByteArrayInputStream(file), residual(4), Collections.nCopies(2, 1.0))
                        .model())
                .hasMessage("Invalid tensor members.0.fc2.weight in m: F32 [3,6] (expected F32 [4,6])");
        assertThatThrownBy(() -> StateDict.read(
                                "m",
                                new ByteArrayInputStream(file, 0, file.length - 1),
                                network,
                                Collections.nCopies(2, 1.0))
                        .model())
                .isInstanceOf(InvalidInputException.class);
    }

    /** No older preset uses this operation, so what mentions it is what a new operation needs beside its record. */
    @Test
    void anOperationIsKnownToLibtorchAndOnnxAlone() {
        JavaClass operation = new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/"))
                .importPackages("org.quorumsgd")
                .get(Op.GlobalAveragePool.class);
        assertThat(operation.getDirectDependenciesToSelf().stream()
                        .map(use -> use.getOriginClass().getSimpleName()))
                .containsOnly("TorchOps", "OnnxOps", "Presets"); // the residual preset uses it
    }
}
