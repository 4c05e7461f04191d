package org.quorumsgd.dl4j;

import java.util.List;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.inputs.InputType;
import org.deeplearning4j.nn.conf.layers.ConvolutionLayer;
import org.deeplearning4j.nn.conf.layers.FeedForwardLayer;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.NetworkSize;

/** Finds the {@link NetworkSize} of a Deeplearning4j configuration. */
public final class NetworkMemory {
    private static final Remembered<List<Object>, NetworkSize> KNOWN = new Remembered<>();

    private NetworkMemory() {}

    /** Of a network given as JSON. */
    public static NetworkSize of(String json, Input.Floats input) {
        return KNOWN.of(List.of(json, input), () -> of(MultiLayerConfiguration.fromJson(json), input));
    }

    /** Throws a RuntimeException of Deeplearning4j's where the layers do not fit together. */
    static NetworkSize of(MultiLayerConfiguration configuration, Input.Floats input) {
        InputType type = FirstLayer.of(configuration).type(input);
        double parameters = 0;
        double activations = input.size();
        double columns = 0;
        double multiplyAdds = 0;
        int layer = 0;
        for (InputType output : configuration.getLayerActivationTypes(type)) {
            NeuralNetConfiguration conf = configuration.getConf(layer++);
            double elements = elements(output);
            activations += elements;
            parameters += Math.max(weights(conf), conf.getLayer().initializer().numParams(conf));
            double positions = 1;
            if (conf.getLayer() instanceof ConvolutionLayer convolution
                    && output instanceof InputType.InputTypeConvolutional image) {
                positions = (double) image.getHeight() * image.getWidth();
                columns = Math.max(columns, positions * convolution.getNIn() * kernel(convolution));
            }
            multiplyAdds += positions * weights(conf);
        }
        return new NetworkSize(parameters, activations, columns, multiplyAdds);
    }

    /** Numbers in the weights of a layer; where the layer's own count overflows, this does not. */
    static double weights(NeuralNetConfiguration conf) {
        if (conf.getLayer() instanceof ConvolutionLayer layer) {
            return (double) layer.getNIn() * layer.getNOut() * kernel(layer);
        }
        boolean square = conf.getLayer() instanceof org.deeplearning4j.nn.conf.layers.BatchNormalization;
        return conf.getLayer() instanceof FeedForwardLayer layer && !square
                ? (double) layer.getNIn() * layer.getNOut()
                : 0;
    }

    private static double kernel(ConvolutionLayer layer) {
        double product = 1;
        for (int extent : layer.getKernelSize()) {
            product *= extent;
        }
        return product;
    }

    private static double elements(InputType type) {
        double product = 1;
        for (long extent : type.getShape()) {
            product *= extent;
        }
        return Math.abs(product);
    }
}
