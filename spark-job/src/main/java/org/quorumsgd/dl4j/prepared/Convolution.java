package org.quorumsgd.dl4j.prepared;

import java.util.Arrays;
import java.util.stream.Stream;
import org.deeplearning4j.nn.conf.CNN2DFormat;
import org.deeplearning4j.nn.conf.ConvolutionMode;
import org.deeplearning4j.nn.conf.layers.ConvolutionLayer;
import org.deeplearning4j.util.ConvolutionUtils;

/** Of maps of shape (examples, channels, height, width) with kernels of shape (outputs, channels, height, width), by oneDNN. */
record Convolution(ConvolutionLayer layer, double lambda) implements Stage {
    private static final int CHANNELS_FIRST = 0;
    private static final int OUTPUTS_FIRST = 1;

    @Override
    public Variable record(Tape tape, Variable x) {
        int[] kernel = layer.getKernelSize();
        int[] stride = layer.getStride();
        int[] dilation = layer.getDilation();
        int[] size = ConvolutionUtils.getOutputSize(
                x.value().array(),
                kernel,
                stride,
                layer.getPadding(),
                layer.getConvolutionMode(),
                dilation,
                CNN2DFormat.NCHW);
        boolean same = layer.getConvolutionMode() == ConvolutionMode.Same;
        int[] padding = same
                ? ConvolutionUtils.getSameModeTopLeftPadding(
                        size, new int[] {x.value().size(2), x.value().size(3)}, kernel, stride, dilation)
                : layer.getPadding();
        long[] geometry = Stream.of(
                        kernel, stride, padding, dilation, new int[] {same ? 1 : 0, CHANNELS_FIRST, OUTPUTS_FIRST})
                .flatMapToInt(Arrays::stream)
                .asLongStream()
                .toArray();

        Variable b = tape.parameters((int) layer.getNOut());
        Variable w = tape.weights(lambda, 'c', layer.getNOut(), layer.getNIn(), kernel[0], kernel[1]);
        Variable z = tape.activations(x.value().size(0), layer.getNOut(), size[0], size[1]);
        Operator forward = new Operator("conv2d")
                .integers(geometry)
                .from(x.value(), w.value(), b.value())
                .to(z.value());
        tape.there(mode -> forward.run());
        tape.back(new Operator("conv2d_bp")
                .integers(geometry)
                .from(x.value(), w.value(), b.value(), z.gradient())
                .to(x.gradient(), w.gradient(), b.gradient()));
        return z;
    }
}
