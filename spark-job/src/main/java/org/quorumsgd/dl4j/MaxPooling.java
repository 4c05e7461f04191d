package org.quorumsgd.dl4j;

import java.lang.ref.Reference;
import java.nio.FloatBuffer;
import java.util.Arrays;
import org.bytedeco.javacpp.FloatPointer;
import org.deeplearning4j.nn.api.Layer;
import org.deeplearning4j.nn.conf.CNN2DFormat;
import org.deeplearning4j.nn.conf.ConvolutionMode;
import org.deeplearning4j.nn.conf.layers.PoolingType;
import org.deeplearning4j.nn.gradient.DefaultGradient;
import org.deeplearning4j.nn.gradient.Gradient;
import org.deeplearning4j.nn.layers.convolution.subsampling.SubsamplingLayer;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.deeplearning4j.nn.workspace.ArrayType;
import org.deeplearning4j.nn.workspace.LayerWorkspaceMgr;
import org.nd4j.common.primitives.Pair;
import org.nd4j.linalg.api.buffer.DataType;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.api.shape.Shape;

/**
 * The maximum of each 2 x 2 pixels, with the numbers of the layer that it stands in for: of equal pixels the first, row by row, gets the
 * gradient, and NaN is passed over. That layer takes a third of LeNet's time, for oneDNN has only a general loop for maps of shape
 * (examples, channels, height, width) and finds all maxima again on the way back.
 */
final class MaxPooling extends SubsamplingLayer {
    private static final long serialVersionUID = 1L;
    private static final int[] WINDOW = {2, 2};

    /** For each output of the last pass, 2 row + column of its pixel in the window. */
    private byte[] corners = {};

    private MaxPooling(Layer replaced) {
        super(replaced.conf(), DataType.FLOAT);
        setIndex(replaced.getIndex());
    }

    /** In place of each layer of an initialized network that does the same. */
    static void putInto(MultiLayerNetwork network) {
        NativeReport library = Dl4jAcceleration.enable();
        if (library.accelerated()
                && library.device().equals(NativeReport.CPU)
                && network.params().dataType() == DataType.FLOAT) {
            Arrays.asList(network.getLayers()).replaceAll(layer -> doesTheSame(layer) ? new MaxPooling(layer) : layer);
        }
    }

    private static boolean doesTheSame(Layer layer) {
        if (layer.getClass() != SubsamplingLayer.class) {
            return false;
        }
        var pooling = ((SubsamplingLayer) layer).layerConf();
        return pooling.getPoolingType() == PoolingType.MAX
                && pooling.getCnn2dDataFormat() == CNN2DFormat.NCHW
                && pooling.getConvolutionMode() == ConvolutionMode.Truncate
                && pooling.getIDropout() == null
                && Arrays.equals(pooling.getKernelSize(), WINDOW)
                && Arrays.equals(pooling.getStride(), WINDOW)
                && Arrays.equals(pooling.getPadding(), new int[] {0, 0})
                && Arrays.equals(pooling.getDilation(), new int[] {1, 1});
    }

    @Override
    public INDArray activate(boolean training, LayerWorkspaceMgr memory) {
        int width = (int) input.size(3);
        float[] map = new float[(int) input.size(2) * width];
        float[] maxima = new float[(int) input.size(2) / 2 * (width / 2)];
        INDArray output = memory.createUninitialized(
                ArrayType.ACTIVATIONS,
                DataType.FLOAT,
                new long[] {input.size(0), input.size(1), input.size(2) / 2, width / 2},
                'c');
        if (corners.length < output.length()) {
            corners = new byte[(int) output.length()];
        }
        INDArray maps = contiguous(input);
        FloatBuffer from = values(maps);
        for (FloatBuffer to = values(output); to.hasRemaining(); to.put(maxima)) {
            from.get(map);
            pool(map, width, maxima, to.position());
        }
        Reference.reachabilityFence(maps);
        return output;
    }

    /** Without a branch that depends on values, which the processor would guess wrongly half of the time. */
    private void pool(float[] map, int width, float[] maxima, int first) {
        for (int k = 0, row = 0; k < maxima.length; row += 2 * width) {
            for (int at = row; at < row + width - 1; at += 2, k++) {
                int a = rank(map[at]);
                int b = rank(map[at + 1]);
                int c = rank(map[at + width]);
                int d = rank(map[at + width + 1]);
                int below = isLess(Math.max(a, b), Math.max(c, d));
                int right = (isLess(a, b) & ~below) | (isLess(c, d) & below);
                corners[first + k] = (byte) (2 * below + right);
                maxima[k] = atLeastLowest(map[at + below * width + right]);
            }
        }
    }

    /** In the order of the values; both zeros are equal. */
    private static int rank(float value) {
        int bits = Float.floatToRawIntBits(atLeastLowest(value));
        return ((bits & Integer.MAX_VALUE) ^ (bits >> 31)) - (bits >> 31);
    }

    private static float atLeastLowest(float value) {
        return value > -Float.MAX_VALUE ? value : -Float.MAX_VALUE;
    }

    /** 1 or 0. */
    private static int isLess(long one, long other) {
        return (int) ((one - other) >>> 63);
    }

    @Override
    public Pair<Gradient, INDArray> backpropGradient(INDArray epsilon, LayerWorkspaceMgr memory) {
        int width = (int) input.size(3);
        float[] map = new float[(int) input.size(2) * width];
        float[] ofMaxima = new float[(int) input.size(2) / 2 * (width / 2)];
        INDArray ofInput = memory.createUninitialized(ArrayType.ACTIVATION_GRAD, DataType.FLOAT, input.shape(), 'c');
        INDArray ofOutput = contiguous(epsilon);
        FloatBuffer from = values(ofOutput);
        for (FloatBuffer to = values(ofInput); to.hasRemaining(); to.put(map)) {
            int first = from.position();
            from.get(ofMaxima);
            spread(ofMaxima, first, map, width);
        }
        Reference.reachabilityFence(ofOutput);
        return new Pair<>(new DefaultGradient(), ofInput);
    }

    private void spread(float[] ofMaxima, int first, float[] map, int width) {
        Arrays.fill(map, 0);
        for (int k = 0, row = 0; k < ofMaxima.length; row += 2 * width) {
            for (int at = row; at < row + width - 1; at += 2, k++) {
                map[at + (corners[first + k] >> 1) * width + (corners[first + k] & 1)] += ofMaxima[k];
            }
        }
    }

    private static INDArray contiguous(INDArray array) {
        return array.ordering() == 'c' && !array.isView() && Shape.hasDefaultStridesForShape(array)
                ? array
                : array.dup('c');
    }

    private static FloatBuffer values(INDArray array) {
        return new FloatPointer(array.data().addressPointer())
                .capacity(array.length())
                .asBuffer();
    }
}
