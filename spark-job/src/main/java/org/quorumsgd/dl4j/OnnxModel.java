package org.quorumsgd.dl4j;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import onnx.Onnx.AttributeProto;
import org.deeplearning4j.nn.conf.ConvolutionMode;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.layers.BaseLayer;
import org.deeplearning4j.nn.conf.layers.BatchNormalization;
import org.deeplearning4j.nn.conf.layers.ConvolutionLayer;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.FeedForwardLayer;
import org.deeplearning4j.nn.conf.layers.Layer;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.deeplearning4j.nn.conf.layers.SubsamplingLayer;
import org.nd4j.linalg.activations.impl.ActivationIdentity;
import org.nd4j.linalg.activations.impl.ActivationReLU;
import org.nd4j.linalg.activations.impl.ActivationSoftmax;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.run.Safetensors.Tensor;
import org.quorumsgd.vector.Vector;

/**
 * A preset's network as an ONNX graph from what a file or table has, {@value #INPUT}, to what is predicted, {@value #OUTPUT}: normalisation
 * comes first, softmax last, dropout is left out. Operators are those of opset {@value #OPSET}; the network's arrays are called as in
 * {@link StateDict}.
 */
public final class OnnxModel {
    /** Version of ONNX's operators. */
    public static final int OPSET = 13;

    /** Name of the only input: pixels [batch, channels, height, width], or numbers [batch, numbers]. */
    public static final String INPUT = "input";

    /** Name of the only output: probabilities [batch, classes], or numbers [batch, 1]. */
    public static final String OUTPUT = "output";

    private static final List<String> ORDER = List.of("weight", "bias", "running_mean", "running_var");

    private final OnnxGraph graph = new OnnxGraph();
    private final MultiLayerConfiguration configuration;
    private final float[] flat;
    private final List<Tensor> tensors;
    private int nextTensor;
    private int offset;
    private String last = INPUT;

    private OnnxModel(String network, Vector parameters, Vector statistics) {
        configuration = MultiLayerConfiguration.fromJson(network);
        ParameterLayout layout = ParameterLayout.of(configuration);
        flat = new float[layout.length()];
        layout.join(parameters.hostValues(), statistics.hostValues(), flat);
        tensors = StateDict.of(configuration, layout);
    }

    /**
     * Writes a model for images; neither flushes nor closes.
     *
     * @param network configuration of a preset as JSON
     * @throws IllegalArgumentException for layers that no preset has
     */
    public static void write(
            OutputStream out,
            String network,
            ImageShape input,
            Normalisation normalisation,
            Vector parameters,
            Vector statistics)
            throws IOException {
        OnnxModel model = new OnnxModel(network, parameters, statistics);
        model.graph.input(input.channels(), input.height(), input.width());
        model.normalise(normalisation);
        model.layers(true);
        model.graph.finish(model.outputs()).writeTo(out);
    }

    /**
     * Writes a model for rows of a table. Its input are the numbers that {@link Preprocessing} takes: NaN where one is
     * missing, of a text its place among the column's categories.
     */
    public static void write(
            OutputStream out, String network, Preprocessing preparation, Vector parameters, Vector statistics)
            throws IOException {
        OnnxModel model = new OnnxModel(network, parameters, statistics);
        model.last = OnnxColumns.features(model.graph, model.graph.input(preparation.numbers()), preparation);
        model.layers(false);
        if (preparation.classes().isEmpty()) {
            OnnxColumns.label(model.graph, model.last, preparation);
        }
        model.graph.finish(model.outputs()).writeTo(out);
    }

    private void normalise(Normalisation normalisation) {
        int channels = normalisation.channels();
        float[] mean = new float[channels];
        float[] deviation = new float[channels];
        for (int channel = 0; channel < channels; channel++) {
            mean[channel] = normalisation.mean(channel);
            deviation[channel] = normalisation.standardDeviation(channel);
        }
        node("Sub", List.of(graph.constant("mean", mean, 1, channels, 1, 1)));
        node("Div", List.of(graph.constant("standard_deviation", deviation, 1, channels, 1, 1)));
    }

    private void layers(boolean fromImages) {
        boolean images = fromImages;
        for (NeuralNetConfiguration conf : configuration.getConfs()) {
            boolean dense = conf.getLayer() instanceof DenseLayer || conf.getLayer() instanceof OutputLayer;
            if (images && dense) {
                node("Flatten", List.of(), OnnxGraph.integer("axis", 1));
                images = false;
            }
            layer(conf.getLayer());
        }
    }

    private long outputs() {
        List<NeuralNetConfiguration> layers = configuration.getConfs();
        return ((FeedForwardLayer) layers.get(layers.size() - 1).getLayer()).getNOut();
    }

    private void layer(Layer layer) {
        if (layer instanceof ConvolutionLayer convolution) {
            int[] kernel = convolution.getKernelSize();
            boolean same = convolution.getConvolutionMode() == ConvolutionMode.Same;
            int[] padding = same ? new int[] {kernel[0] / 2, kernel[1] / 2} : convolution.getPadding();
            node(
                    "Conv",
                    arrays(2),
                    OnnxGraph.integers("kernel_shape", kernel),
                    OnnxGraph.integers("strides", convolution.getStride()),
                    OnnxGraph.integers("pads", padding[0], padding[1], padding[0], padding[1]));
            activation(convolution);
        } else if (layer instanceof SubsamplingLayer pool) {
            node(
                    "MaxPool",
                    List.of(),
                    OnnxGraph.integers("kernel_shape", pool.getKernelSize()),
                    OnnxGraph.integers("strides", pool.getStride()));
        } else if (layer instanceof BatchNormalization norm) {
            node("BatchNormalization", arrays(4), OnnxGraph.number("epsilon", (float) norm.getEps()));
        } else if (layer instanceof DenseLayer || layer instanceof OutputLayer) {
            node("Gemm", arrays(2), OnnxGraph.integer("transB", 1));
            activation((BaseLayer) layer);
        } else {
            throw unknown(layer.getClass().getSimpleName());
        }
    }

    private void activation(BaseLayer layer) {
        if (layer.getActivationFn() instanceof ActivationReLU) {
            node("Relu", List.of());
        } else if (layer.getActivationFn() instanceof ActivationSoftmax) {
            node("Softmax", List.of(), OnnxGraph.integer("axis", 1));
        } else if (!(layer.getActivationFn() instanceof ActivationIdentity)) {
            throw unknown("activation " + layer.getActivationFn());
        }
    }

    private static IllegalArgumentException unknown(String what) {
        return new IllegalArgumentException("Invalid layer: " + what + " (expected one of a preset)");
    }

    /** The layer's arrays, the next of the flat vector; returns their names as operators take them: weights before biases. */
    private List<String> arrays(int count) {
        List<Tensor> taken = tensors.subList(nextTensor, nextTensor + count);
        for (Tensor tensor : taken) {
            int length = Math.toIntExact(tensor.length());
            long[] shape = tensor.shape().stream().mapToLong(Integer::longValue).toArray();
            graph.constant(tensor.name(), Arrays.copyOfRange(flat, offset, offset + length), shape);
            offset += length;
        }
        nextTensor += count;
        return taken.stream()
                .map(Tensor::name)
                .sorted(Comparator.comparingInt(name -> ORDER.indexOf(name.substring(name.indexOf('.') + 1))))
                .toList();
    }

    /** Goes on from the last node's output. */
    private void node(String operator, List<String> arrays, AttributeProto... attributes) {
        List<String> inputs = new ArrayList<>(List.of(last));
        inputs.addAll(arrays);
        last = graph.node(operator, inputs, attributes);
    }
}
