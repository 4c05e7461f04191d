package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorumsgd.config.CpuConvolution.DIRECT;
import static org.quorumsgd.config.CpuConvolution.WINOGRAD;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorumsgd.config.CpuConvolution;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ArchitectureBuilder;
import org.quorumsgd.model.network.Initializer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** A graph that Winograd's convolutions cut has the gradient of the whole one. */
@Tag("native")
final class BackpropagationTest {
    private static final int BATCH = 40;
    private static final int CLASSES = 3;

    @BeforeAll
    static void load() {
        TorchLibrary.enable();
    }

    static Stream<Named<Architecture>> networks() {
        return Stream.of(
                Named.of("lenet", lenet()),
                Named.of("resnet", Presets.resnet(List.of(BothBackends.DIGIT.input()), 64, 0.5, CLASSES)),
                Named.of("branches", branches()));
    }

    private static Architecture lenet() {
        return Presets.lenet(List.of(BothBackends.CLOTHING.input()), 0.5, CLASSES);
    }

    /** Two cuts share an input, one feeds the next directly, and one is followed by a ReLU. */
    private static Architecture branches() {
        Input image = BothBackends.DIGIT.input();
        Op convolution = new Op.Conv2d(64, 3, 1, 1, Initializer.ZERO);
        ArchitectureBuilder net = Architecture.builder(List.of(image));
        String stem = net.add(convolution, image.name());
        String left = net.add(Op.Activation.RELU, net.add(convolution, stem));
        String right = net.add(convolution, net.add(convolution, stem));
        String pooled = net.add(new Op.GlobalAveragePool(), net.add(new Op.Add(), stem, left, right));
        net.add(new Op.Linear(CLASSES, Initializer.ZERO, Initializer.ZERO), pooled);
        return net.build();
    }

    @ParameterizedTest
    @MethodSource("networks")
    void theAlgorithmsDifferOnlyInRounding(Architecture network) {
        float[] exact = gradient(network, Arithmetic.DOUBLE, DIRECT);
        float[] cut = gradient(network, Arithmetic.DOUBLE, WINOGRAD);
        float[] single = gradient(network, Arithmetic.SINGLE, WINOGRAD);

        assertThat(IntStream.range(0, exact.length)
                        .filter(j -> !(Math.abs(cut[j] - exact[j]) <= Math.ulp(exact[j]) + 1e-13))
                        .findFirst())
                .as("the first coordinate that differs")
                .isEmpty();
        assertThat(single).isNotEqualTo(gradient(network, Arithmetic.SINGLE, DIRECT));
        assertThat(single).isEqualTo(gradient(network, Arithmetic.SINGLE, WINOGRAD));
    }

    @Test
    void bfloat16KeepsTheDirectConvolution() {
        assertThat(gradient(lenet(), Arithmetic.MIXED, WINOGRAD))
                .isEqualTo(gradient(lenet(), Arithmetic.MIXED, DIRECT));
    }

    private static float[] gradient(Architecture network, Arithmetic arithmetic, CpuConvolution convolution) {
        Vector gradient = HeapVector.zeros(network.parameterCount());
        try (LossGradient loss = new TorchGradient(
                network, 0, new CrossEntropy(CLASSES), arithmetic, convolution, new DeviceMemory(TorchDevice.CPU))) {

            loss.take(
                    new ExampleBatch(noise(BATCH * Input.dense(network.inputs()).size(), 1), new float[BATCH]),
                    new RandomStreams(1).stream(Purpose.LAYERS, 0, 0),
                    HeapVector.owning(noise(network.parameterCount(), 0.1f)),
                    HeapVector.zeros(network.statisticCount()),
                    gradient);
        }
        return gradient.hostValues();
    }

    private static float[] noise(int length, float bound) {
        Random random = new Random(length);
        float[] values = new float[length];
        for (int i = 0; i < length; i++) {
            values[i] = random.nextFloat(-bound, bound);
        }
        return values;
    }
}
