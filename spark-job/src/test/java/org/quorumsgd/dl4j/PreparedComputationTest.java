package org.quorumsgd.dl4j;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bytedeco.javacpp.Pointer;
import org.deeplearning4j.nn.conf.ConvolutionMode;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.dropout.GaussianNoise;
import org.deeplearning4j.nn.conf.inputs.InputType;
import org.deeplearning4j.nn.conf.layers.BatchNormalization;
import org.deeplearning4j.nn.conf.layers.ConvolutionLayer;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.Layer;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.deeplearning4j.nn.conf.layers.PoolingType;
import org.deeplearning4j.nn.conf.layers.SubsamplingLayer;
import org.deeplearning4j.nn.conf.weightnoise.DropConnect;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.nd4j.linalg.activations.Activation;
import org.nd4j.linalg.activations.impl.ActivationReLU;
import org.nd4j.linalg.lossfunctions.LossFunctions.LossFunction;
import org.nd4j.linalg.lossfunctions.impl.LossMCXENT;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

@Tag("native")
final class PreparedComputationTest {
    private static final ImageShape DIGIT = new ImageShape(1, 8, 8);
    private static final NetworkLoss CLASSES = new CrossEntropy(10);

    /** Few, so that many windows of a pooling have equal maxima. */
    private static final float[] PIXELS = {0, 0, 0, 0, 0, 1, -2.3f, 0.7f};

    private final SplittableRandom random = new SplittableRandom(1);

    record Case(String name, ImageShape input, NetworkLoss loss, MultiLayerConfiguration layers) {
        static Case of(
                String name,
                ImageShape input,
                NetworkLoss loss,
                double dropout,
                double l2,
                Function<NetworkSettings, MultiLayerConfiguration> preset) {
            return new Case(name, input, loss, preset.apply(new NetworkSettings(input, loss, dropout, l2)));
        }

        static Case of(String name, Layer.Builder<?>... layers) {
            var list = new NeuralNetConfiguration.Builder()
                    .activation(Activation.RELU)
                    .list();
            Stream.of(layers).forEach(layer -> list.layer(layer.<Layer>build()));
            return new Case(
                    name,
                    DIGIT,
                    CLASSES,
                    list.setInputType(InputType.convolutional(8, 8, 1)).build());
        }

        Dl4jNetwork network(BatchNormEvaluation batchNorm) {
            return new Dl4jNetwork(
                    0, layers.toJson(), input.input(), new RandomStreams(3), StartPoint.COMMON, batchNorm);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void load() {
        Dl4jAcceleration.enable();
    }

    static Stream<Case> prepared() {
        ImageShape number = new ImageShape(1, 1, 1);
        return Stream.of(
                Case.of("perceptron", DIGIT, CLASSES, 0, 0, s -> Networks.mlp(s, List.of(64))),
                Case.of(
                        "deep and wide",
                        DIGIT,
                        new CrossEntropy(100),
                        0.3,
                        1e-3,
                        s -> Networks.mlp(s, List.of(700, 33, 5))),
                Case.of("no hidden layer", DIGIT, new CrossEntropy(2), 0.5, 0, s -> Networks.mlp(s, List.of())),
                Case.of("weighted", DIGIT, new CrossEntropy(3, true), 0, 0, s -> Networks.mlp(s, List.of(7))),
                Case.of("regression", DIGIT, new Squared(), 0.1, 1e-2, s -> Networks.mlp(s, List.of(64, 32))),
                Case.of("single numbers", number, new Squared(), 0.1, 1e-2, s -> Networks.mlp(s, List.of(9, 1, 1))),
                Case.of("small LeNet", DIGIT, CLASSES, 0, 0, Networks::lenet),
                Case.of("LeNet", new ImageShape(1, 28, 19), CLASSES, 0.5, 5e-4, Networks::lenet),
                Case.of(
                        "narrow CNN",
                        DIGIT,
                        CLASSES,
                        0.3,
                        1e-4,
                        s -> Networks.boffiCnn(s, new BoffiCnn(List.of(3, 5, 2), 16, BoffiCnn.Normalization.BATCH))),
                Case.of(
                        "CNN",
                        new ImageShape(3, 32, 32),
                        CLASSES,
                        0.5,
                        0,
                        s -> Networks.boffiCnn(s, new BoffiCnn(List.of(16, 32, 16), 16, BoffiCnn.Normalization.BATCH))),
                new Case(
                        "images as rows",
                        DIGIT,
                        CLASSES,
                        new NeuralNetConfiguration.Builder()
                                .activation(Activation.RELU)
                                .list(
                                        convolution().build(),
                                        pooling().build(),
                                        output().dropOut(0.5).build())
                                .setInputType(InputType.convolutionalFlat(8, 8, 1))
                                .build()),
                Case.of(
                        "custom",
                        pooling(),
                        convolution().padding(2, 1).activation(Activation.IDENTITY),
                        pooling(),
                        convolution().convolutionMode(ConvolutionMode.Same).stride(2, 1),
                        dense().dropOut(0.8),
                        output().dropOut(0.6).lossFunction(LossFunction.NEGATIVELOGLIKELIHOOD)));
    }

    @ParameterizedTest
    @MethodSource("prepared")
    void hasTheBitsOfDeeplearning4jsOwnLayers(Case tried) {
        for (BatchNormEvaluation batchNorm : List.of(BatchNormEvaluation.RUNNING, BatchNormEvaluation.BATCH)) {
            Dl4jNetwork network = tried.network(batchNorm);
            try (NetworkComputation ours = network.open(tried.loss);
                    NetworkComputation theirs = network.openLayers(tried.loss)) {
                assertThat(ours).isInstanceOf(PreparedComputation.class);
                for (int size : List.of(16, 16, 1, 2, 67, 16)) {
                    ExampleBatch batch = batch(tried, size);
                    Model model = near(network.start(0), size == 2 ? 2 : 0.05f);
                    List<HeapVector> expected = numbers(theirs, batch, model);
                    List<HeapVector> found = numbers(ours, batch, model);
                    assertThat(expected).allMatch(each -> Double.isFinite(each.norm()));
                    assertThat(IntStream.range(0, found.size())
                                    .map(i -> Arrays.mismatch(
                                            found.get(i).hostValues(),
                                            expected.get(i).hostValues())))
                            .as("first differences in loss, gradient, statistics and outputs of %d examples", size)
                            .containsOnly(-1);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("prepared")
    void aRunThatDivergesIsToldSoAndSpoilsNoOther(Case tried) {
        Dl4jNetwork network = tried.network(BatchNormEvaluation.RUNNING);
        ExampleBatch batch = batch(tried, 5);
        Model model = near(network.start(0), 0.05f);
        try (NetworkComputation sound = network.open(tried.loss)) {
            List<HeapVector> before = numbers(sound, batch, model);
            try (NetworkComputation diverged = network.open(tried.loss)) {
                assertThat(numbers(diverged, batch, near(network.start(0), Float.NaN))
                                .get(1)
                                .norm())
                        .isNaN();
            }
            assertThat(HeapVector.owning(sound.outputs(batch, 1))).isEqualTo(before.get(3));
            assertThat(numbers(sound, batch, model)).isEqualTo(before);
        }
    }

    /** Each has 40 MB of parameters, so 20 that stay would take 800; the heap does not grow, for the model is the same. */
    @Test
    void agentsShareANetworkWhichGoesWithTheLast() {
        Case wide = Case.of("wide", DIGIT, CLASSES, 0, 0, s -> Networks.mlp(s, List.of(3100, 3100)));
        Dl4jNetwork network = wide.network(BatchNormEvaluation.RUNNING);
        Model model = new Model(HeapVector.zeros(65 * 3100 + 3101 * 3110), HeapVector.zeros(0));
        Supplier<NetworkComputation> used = () -> {
            NetworkComputation computation = network.open(CLASSES);
            computation.load(model);
            computation.outputs(batch(wide, 1), 1);
            return computation;
        };
        long before = Pointer.physicalBytes();
        Stream.generate(used).limit(20).forEach(NetworkComputation::close);
        List<NetworkComputation> agents = Stream.generate(used).limit(20).toList();
        assertThat(Pointer.physicalBytes() - before).isLessThan(400_000_000);
        agents.forEach(NetworkComputation::close);
    }

    static Stream<Case> others() {
        return Stream.of(
                Case.of("tanh", dense().activation(Activation.TANH), output()),
                Case.of("capped ReLU", dense().activation(new ActivationReLU(6.0, null, null)), output()),
                Case.of("no bias", dense().hasBias(false), output()),
                Case.of("layer norm", dense().hasLayerNorm(true), output()),
                Case.of("penalty on biases", dense().l2Bias(0.1), output()),
                Case.of("noise on inputs", dense().dropOut(new GaussianNoise(0.1)), output()),
                Case.of("noise on weights", dense().weightNoise(new DropConnect(0.5)), output()),
                Case.of("another loss", output().lossFunction(LossFunction.MSE)),
                Case.of("another clip", output().lossFunction(new LossMCXENT(1e-3, null))),
                Case.of("dropout on maps", convolution().dropOut(0.5), output()),
                Case.of("logarithmic batch norm", convolution(), new BatchNormalization.Builder(), output()),
                Case.of("mean pooling", pooling().poolingType(PoolingType.AVG), output()),
                Case.of("larger window", pooling().kernelSize(3, 3), output()),
                Case.of("overlapping windows", pooling().stride(1, 1), output()),
                Case.of("padded windows", pooling().padding(1, 1), output()));
    }

    @ParameterizedTest
    @MethodSource("others")
    void otherNetworksAreLeftToDeeplearning4j(Case tried) {
        assertThat(PreparedComputation.of(tried.network(BatchNormEvaluation.RUNNING), tried.loss))
                .isEmpty();
    }

    /** Loss, in two floats; gradient; statistics; outputs. */
    private static List<HeapVector> numbers(NetworkComputation computation, ExampleBatch batch, Model model) {
        Vector gradient = model.parameters().zeros();
        Vector statistics = model.statistics().copy();
        double loss = computation.gradient(batch, batch.size(), model.parameters(), statistics, gradient);
        gradient.axpy(1, gradient.zeros()); // -0 becomes 0: no step tells them apart
        computation.load(model);
        return Stream.of(
                        new float[] {(float) loss, (float) (loss - (float) loss)},
                        gradient.hostValues(),
                        statistics.hostValues(),
                        computation.outputs(batch, 1))
                .map(HeapVector::owning)
                .toList();
    }

    private Model near(AgentState start, float distance) {
        return new Model(shifted(start.position(), distance), shifted(start.statistics(), 0.5f));
    }

    private Vector shifted(Vector vector, float distance) {
        float[] values = vector.hostValues().clone();
        for (int j = 0; j < values.length; j++) {
            values[j] += distance * random.nextFloat(-1, 1);
        }
        return HeapVector.owning(values);
    }

    private ExampleBatch batch(Case tried, int size) {
        ExampleBatch batch = new ExampleBatch(new float[size * tried.input.pixels()], new float[size], new float[size]);
        for (int j = 0; j < batch.features().length; j++) {
            batch.features()[j] = PIXELS[random.nextInt(PIXELS.length)];
        }
        for (int b = 0; b < size; b++) {
            batch.targets()[b] = random.nextInt(Math.max(2, tried.loss.outputs()));
            batch.weights()[b] = random.nextFloat();
        }
        return batch;
    }

    private static ConvolutionLayer.Builder convolution() {
        return new ConvolutionLayer.Builder(3, 2).nOut(4);
    }

    private static SubsamplingLayer.Builder pooling() {
        return new SubsamplingLayer.Builder(PoolingType.MAX).kernelSize(2, 2);
    }

    private static DenseLayer.Builder dense() {
        return new DenseLayer.Builder().nOut(12);
    }

    private static OutputLayer.Builder output() {
        return new OutputLayer.Builder().nOut(10).activation(Activation.SOFTMAX);
    }
}
