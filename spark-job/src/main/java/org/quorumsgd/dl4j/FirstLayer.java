package org.quorumsgd.dl4j;

import java.util.List;
import org.deeplearning4j.nn.conf.InputPreProcessor;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.inputs.InputType;
import org.deeplearning4j.nn.conf.layers.BaseOutputLayer;
import org.deeplearning4j.nn.conf.layers.ConvolutionLayer;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.Layer;
import org.deeplearning4j.nn.conf.layers.SubsamplingLayer;
import org.deeplearning4j.nn.conf.preprocessor.CnnToFeedForwardPreProcessor;
import org.deeplearning4j.nn.conf.preprocessor.FeedForwardToCnnPreProcessor;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.Shapes;

/** What a network takes: {@code batch x channels x height x width}, or {@code batch x numbers}. */
enum FirstLayer {
    IMAGES,
    ROWS;

    /** Told by the first layer or preprocessor that takes only one of them; layers such as batch norm take both. */
    static FirstLayer of(MultiLayerConfiguration configuration) {
        for (int i = 0; i < configuration.getConfs().size(); i++) {
            InputPreProcessor before = configuration.getInputPreProcess(i);
            Layer layer = configuration.getConf(i).getLayer();
            if (before instanceof CnnToFeedForwardPreProcessor) {
                return IMAGES;
            }
            if (before instanceof FeedForwardToCnnPreProcessor) {
                return ROWS;
            }
            if (layer instanceof ConvolutionLayer || layer instanceof SubsamplingLayer) {
                return IMAGES;
            }
            if (layer instanceof DenseLayer || layer instanceof BaseOutputLayer) {
                return ROWS;
            }
        }
        return ROWS;
    }

    /** Returns the shape of the array that a network takes for {@code batch} examples. */
    static long[] inputArrayShape(MultiLayerConfiguration configuration, Input.Floats input, int batch) {
        List<Integer> image = Shapes.asImage(input);
        return switch (of(configuration)) {
            case IMAGES -> new long[] {batch, image.get(0), image.get(1), image.get(2)};
            case ROWS -> new long[] {batch, input.size()};
        };
    }

    /** Returns the same for one example, as Deeplearning4j describes it. */
    InputType type(Input.Floats input) {
        List<Integer> image = Shapes.asImage(input);
        return switch (this) {
            case IMAGES -> InputType.convolutional(image.get(1), image.get(2), image.get(0));
            case ROWS -> InputType.feedForward(input.size());
        };
    }
}
