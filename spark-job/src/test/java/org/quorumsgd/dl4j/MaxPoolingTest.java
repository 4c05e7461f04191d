package org.quorumsgd.dl4j;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.deeplearning4j.nn.api.Layer;
import org.deeplearning4j.nn.conf.ConvolutionMode;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.inputs.InputType;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.deeplearning4j.nn.conf.layers.PoolingType;
import org.deeplearning4j.nn.conf.layers.SubsamplingLayer;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.deeplearning4j.nn.workspace.LayerWorkspaceMgr;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.nd4j.linalg.activations.Activation;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.factory.Nd4j;
import org.quorumsgd.vector.HeapVector;

final class MaxPoolingTest {
    /** Few, so that most windows have equal ones. */
    private static final float[] PIXELS = {0f, 0f, 1, 1, -1, -2.5f, 3e38f, -3e38f, 1e-30f};

    private final SplittableRandom random = new SplittableRandom(1);

    @BeforeAll
    static void load() {
        Dl4jAcceleration.enable();
    }

    @ParameterizedTest
    @CsvSource({"2, 2, c", "8, 8, c", "7, 10, c", "6, 3, f"})
    void hasTheNumbersOfTheLayerThatItStandsInFor(int height, int width, char order) {
        MultiLayerNetwork network =
                network(new SubsamplingLayer.Builder(PoolingType.MAX).kernelSize(2, 2), height, width);
        Layer theirs = network.getLayer(0);
        MaxPooling.putInto(network);
        assertThat(network.getLayer(0)).isInstanceOf(MaxPooling.class);

        for (int examples : List.of(2, 5, 1)) {
            INDArray maps = drawn(examples, 4, height, width);
            INDArray gradient = drawn(examples, 4, height / 2, width / 2);

            assertThat(thereAndBack(network.getLayer(0), maps.dup(order), gradient.dup(order)))
                    .isEqualTo(thereAndBack(theirs, maps, gradient));
        }
    }

    @Test
    void otherPoolingStaysAsItIs() {
        for (SubsamplingLayer.Builder other : List.of(
                new SubsamplingLayer.Builder(PoolingType.AVG).kernelSize(2, 2),
                new SubsamplingLayer.Builder(PoolingType.MAX).kernelSize(3, 3),
                new SubsamplingLayer.Builder(PoolingType.MAX).kernelSize(2, 2).stride(1, 1),
                new SubsamplingLayer.Builder(PoolingType.MAX).kernelSize(2, 2).padding(1, 1),
                new SubsamplingLayer.Builder(PoolingType.MAX).kernelSize(2, 2).dropOut(0.5),
                new SubsamplingLayer.Builder(PoolingType.MAX).kernelSize(2, 2).convolutionMode(ConvolutionMode.Same))) {
            MultiLayerNetwork network = network(other, 7, 7);
            MaxPooling.putInto(network);

            assertThat(network.getLayer(0)).isNotInstanceOf(MaxPooling.class);
        }
    }

    private static List<HeapVector> thereAndBack(Layer layer, INDArray maps, INDArray gradient) {
        INDArray there = layer.activate(maps, true, LayerWorkspaceMgr.noWorkspaces());
        INDArray back = layer.backpropGradient(gradient, LayerWorkspaceMgr.noWorkspaces())
                .getSecond();
        return Stream.of(there, back)
                .map(array -> HeapVector.owning(array.dup('c').data().asFloat()))
                .toList();
    }

    private INDArray drawn(int... shape) {
        float[] values = new float[shape[0] * shape[1] * shape[2] * shape[3]];
        for (int j = 0; j < values.length; j++) {
            values[j] = PIXELS[random.nextInt(PIXELS.length)];
        }
        return Nd4j.create(values, shape, 'c');
    }

    private static MultiLayerNetwork network(SubsamplingLayer.Builder pooling, int height, int width) {
        MultiLayerNetwork network = new MultiLayerNetwork(new NeuralNetConfiguration.Builder()
                .list()
                .layer(pooling.build())
                .layer(new OutputLayer.Builder()
                        .nOut(2)
                        .activation(Activation.SOFTMAX)
                        .build())
                .setInputType(InputType.convolutional(height, width, 4))
                .build());
        network.init();
        return network;
    }
}
