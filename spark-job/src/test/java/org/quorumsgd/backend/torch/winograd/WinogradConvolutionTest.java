package org.quorumsgd.backend.torch.winograd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.bytedeco.pytorch.global.torch.conv2d;
import static org.bytedeco.pytorch.global.torch.grad;

import java.util.List;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorOptional;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.backend.torch.TorchLibrary;
import org.quorumsgd.model.network.Initializer;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;

/** Compares outputs and gradients with those of libtorch's convolution in double precision. */
@Tag("native")
final class WinogradConvolutionTest {
    private final Random random = new Random(1);

    @BeforeAll
    static void load() {
        TorchLibrary.enable();
    }

    @Test
    void itIsTheConvolutionForAnyShape() {
        for (int trial = 0; trial < 16; trial++) {
            int kernel = trial % 2 == 0 ? 3 : 5;
            int padding = random.nextInt(kernel);
            int least = Math.max(1, kernel - 2 * padding);
            Op.Conv2d op = new Op.Conv2d(random.nextInt(1, 6), kernel, 1, padding, Initializer.ZERO);
            Layer layer = layer(op, random.nextInt(1, 6), random.nextInt(least, 19), random.nextInt(least, 19));

            compare(layer, random.nextInt(1, 70), ScalarType.Double, 1e-13);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "3, 1, 64, 64, 8, 65, 2e-6",
        "5, 0, 20, 50, 12, 70, 1e-5",
        "3, 1, 9, 17, 64, 2, 2e-6",
        "3, 1, 1, 1, 1, 300, 1e-5"
    })
    void singlePrecisionKeepsFiveDigits(
            int kernel, int padding, int inputs, int outputs, int side, int batch, double error) {
        compare(
                layer(new Op.Conv2d(outputs, kernel, 1, padding, Initializer.ZERO), inputs, side, side),
                batch,
                ScalarType.Float,
                error);
    }

    /** Runs that were begun with one answer must resume with it. */
    @ParameterizedTest
    @CsvSource({
        "5, 1, 20, 50, 8, 16, true",
        "5, 1, 20, 50, 8, 15, false",
        "3, 1, 128, 128, 4, 39, true",
        "3, 1, 128, 128, 4, 38, false",
        "3, 1, 32, 64, 16, 64, true",
        "3, 1, 32, 32, 16, 64, false",
        "3, 1, 64, 64, 5, 64, false",
        "3, 1, 64, 64, 64, 64, true",
        "3, 1, 64, 64, 68, 64, false",
        "3, 2, 64, 64, 16, 64, false",
        "9, 1, 64, 64, 16, 64, false"
    })
    void theShapesDecideWhichLayersUseIt(
            int kernel, int stride, int inputs, int outputs, int side, int batch, boolean suits) {
        Layer layer = layer(new Op.Conv2d(outputs, kernel, stride, kernel / 2, Initializer.ZERO), inputs, side, side);

        assertThat(WinogradConvolution.suits(layer, batch)).isEqualTo(suits);
    }

    private static Layer layer(Op.Conv2d op, int channels, int height, int width) {
        List<List<Integer>> inputs = List.of(List.of(channels, height, width));
        return new Layer("convolution", op, List.of("images"), inputs, op.shape(inputs), List.of());
    }

    private void compare(Layer layer, int batch, ScalarType type, double error) {
        Op.Conv2d op = (Op.Conv2d) layer.op();
        List<Integer> input = layer.inputShapes().get(0);
        long[] ones = {1, 1};
        try (PointerScope passing = new PointerScope()) {
            Tensor x = noise(batch, input.get(0), input.get(1), input.get(2));
            Tensor weight = noise(op.channels(), input.get(0), op.kernel(), op.kernel());
            Tensor bias = noise(op.channels());
            Tensor y =
                    conv2d(x, weight, new TensorOptional(bias), ones, new long[] {op.padding(), op.padding()}, ones, 1);
            Tensor byY = noise(y.shape());
            TensorVector expected = grad(new TensorVector(y.mul(byY).sum()), new TensorVector(x, weight, bias));
            expected.push_back(y);

            WinogradConvolution convolution = new WinogradConvolution(layer, x.to(type), weight.to(type));
            WinogradConvolution.Gradients gradients = convolution.backward(byY.to(type));
            List<Tensor> found = List.of(
                    gradients.images(), gradients.weight(), gradients.bias(), convolution.forward(bias.to(type)));

            for (int i = 0; i < found.size(); i++) {
                assertThat(found.get(i).shape()).isEqualTo(expected.get(i).shape());
                assertThat(found.get(i).sub(expected.get(i)).norm().item_double())
                        .as("result %d of %s on %d images", i, layer, batch)
                        .isLessThan(error * expected.get(i).norm().item_double());
            }
        }
    }

    private Tensor noise(long... shape) {
        long count = LongStream.of(shape).reduce(1, Math::multiplyExact);
        Tensor values = Tensor.create(
                        DoubleStream.generate(random::nextGaussian).limit(count).toArray())
                .view(shape);
        values.set_requires_grad(true);
        return values;
    }
}
