package org.quorumsgd.dl4j;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.deeplearning4j.nn.workspace.LayerWorkspaceMgr;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.nd4j.linalg.api.buffer.DataType;
import org.nd4j.linalg.factory.Nd4j;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.model.network.NetworkSize;

@Tag("native")
class NetworkMemoryTest {
    private static final ImageShape DIGITS = new ImageShape(1, 8, 8);
    private static final ImageShape CIFAR = new ImageShape(3, 32, 32);

    @BeforeAll
    static void enable() {
        Dl4jAcceleration.enable();
    }

    /** Parameters 64 x 16 + 16 + 16 x 10 + 10; activations 64 in, 16, 10; no convolution. */
    @Test
    void sizesOfAPerceptronAreThoseOfItsLayers() {
        NetworkSize memory =
                NetworkMemory.of(Networks.mlp(new NetworkSettings(DIGITS, 10, 0, 0), List.of(16)), DIGITS.input());
        assertThat(memory).isEqualTo(new NetworkSize(1210, 90, 0, 1184));
        assertThat(memory.trainingBytes(5)).isEqualTo(4.0 * (2 * 1210 + 5 * 3 * 90));
    }

    static Stream<Arguments> networks() {
        return Stream.of(
                Arguments.of("mlp", Networks.mlp(new NetworkSettings(CIFAR, 10, 0, 0), List.of(4096)), 1024),
                Arguments.of(
                        "boffi-cnn",
                        Networks.boffiCnn(new NetworkSettings(CIFAR, 10, 0.5, 1e-4), BoffiCnn.LIKELY),
                        256));
    }

    /**
     * What a process of its own grows by in three gradients: workspaces stay, so the size after them is near the largest. Another network's
     * memory is given back when the collector comes to it.
     */
    @Test
    void theEstimateIsWithinAFactorOfTwoOfWhatAProcessGrowsBy() throws IOException, InterruptedException {
        assertWithinAFactorOfTwo("lenet", Networks.lenet(new NetworkSettings(CIFAR, 10, 0, 0)), 512);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("networks")
    void theEstimateHoldsForTheOtherPresets(String name, MultiLayerConfiguration network, int batch)
            throws IOException, InterruptedException {
        assertWithinAFactorOfTwo(name, network, batch);
    }

    private static void assertWithinAFactorOfTwo(String name, MultiLayerConfiguration network, int batch)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NetworkMemoryTest.class.getName(),
                        network.toJson(),
                        String.valueOf(batch))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        double grown = Double.parseDouble(
                output.lines().reduce((first, second) -> second).orElseThrow());
        double estimate = NetworkMemory.of(network, CIFAR.input()).trainingBytes(batch);
        assertThat(estimate / grown)
                .as("%s at batch %d: estimate %.0f, grown %.0f bytes", name, batch, estimate, grown)
                .isBetween(0.5, 2.0);
    }

    /** Prints how many bytes the process grows by. */
    public static void main(String[] arguments) {
        enable();
        System.out.println(growth(MultiLayerConfiguration.fromJson(arguments[0]), Integer.parseInt(arguments[1])));
    }

    private static double growth(MultiLayerConfiguration configuration, int batch) {
        double before = residentBytes();
        MultiLayerNetwork network = new MultiLayerNetwork(configuration.clone());
        network.init();
        network.setInput(Nd4j.ones(DataType.FLOAT, Networks.inputArrayShape(configuration, CIFAR, batch)));
        network.setLabels(Nd4j.ones(DataType.FLOAT, batch, 10));
        double most = before;
        for (int step = 0; step < 3; step++) {
            network.computeGradientAndScore(LayerWorkspaceMgr.noWorkspaces());
            most = Math.max(most, residentBytes());
        }
        return most - before;
    }

    /** Linux's VmRSS. */
    private static double residentBytes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            String line =
                    lines.filter(each -> each.startsWith("VmRSS:")).findFirst().orElseThrow();
            return 1024 * Double.parseDouble(line.replaceAll("[^0-9]", ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
