package org.quorumsgd.dl4j.prepared;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.DoubleFunction;
import org.deeplearning4j.nn.conf.BackpropType;
import org.deeplearning4j.nn.conf.CNN2DFormat;
import org.deeplearning4j.nn.conf.ConvolutionMode;
import org.deeplearning4j.nn.conf.InputPreProcessor;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.dropout.Dropout;
import org.deeplearning4j.nn.conf.layers.BaseLayer;
import org.deeplearning4j.nn.conf.layers.BatchNormalization;
import org.deeplearning4j.nn.conf.layers.ConvolutionLayer;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.Layer;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.deeplearning4j.nn.conf.layers.PoolingType;
import org.deeplearning4j.nn.conf.layers.SubsamplingLayer;
import org.deeplearning4j.nn.conf.preprocessor.CnnToFeedForwardPreProcessor;
import org.deeplearning4j.nn.conf.preprocessor.FeedForwardToCnnPreProcessor;
import org.jspecify.annotations.Nullable;
import org.nd4j.linalg.activations.impl.ActivationIdentity;
import org.nd4j.linalg.activations.impl.ActivationReLU;
import org.nd4j.linalg.activations.impl.ActivationSoftmax;
import org.nd4j.linalg.api.buffer.DataType;
import org.nd4j.linalg.learning.regularization.L2Regularization;
import org.nd4j.linalg.learning.regularization.Regularization;
import org.nd4j.linalg.lossfunctions.impl.LossMCXENT;
import org.nd4j.linalg.lossfunctions.impl.LossNegativeLogLikelihood;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * The stages of a network that consists of convolutions, max pooling of 2 x 2 and batch norm, then of dense layers, with ReLU, dropout
 * and L2. Not changed once it is read.
 */
public final class Blueprint {
    private static final int[] WINDOW = {2, 2};

    private final List<Stage> stages = new ArrayList<>();
    private long[] example;
    private boolean ofMaps;
    private boolean softmax;
    private boolean crossEntropy;
    private long parameters;
    private long statistics;

    private Blueprint(long[] example) {
        this.example = example.clone();
        this.ofMaps = example.length == 4;
    }

    /**
     * None for any other network.
     *
     * @param example the shape of a batch of one
     */
    public static Optional<Blueprint> of(MultiLayerConfiguration network, long[] example) {
        Blueprint read = new Blueprint(example);
        boolean known = network.getDataType() == DataType.FLOAT && network.getBackpropType() == BackpropType.Standard;
        for (int i = 0; known && i < network.getConfs().size(); i++) {
            NeuralNetConfiguration conf = network.getConf(i);
            Layer layer = conf.getLayer();
            read.parameters += layer.initializer().numParams(conf);
            known = conf.isMiniBatch()
                    && (layer instanceof OutputLayer)
                            == (i == network.getConfs().size() - 1)
                    && read.before(network.getInputPreProcess(i))
                    && (read.ofMaps ? read.onMaps(layer) : read.onRows(layer));
        }
        return known && read.parameters <= Arena.LONGEST ? Optional.of(read) : Optional.empty();
    }

    /** Whether it would be trained by this loss in Deeplearning4j too, and not by another of its own. */
    public boolean trainsBy(NetworkLoss loss) {
        return crossEntropy || !CrossEntropy.isOfBackend(loss);
    }

    private boolean before(@Nullable InputPreProcessor step) {
        if (step instanceof CnnToFeedForwardPreProcessor flattening
                && flattening.getFormat() == CNN2DFormat.NCHW
                && step.getClass() == CnnToFeedForwardPreProcessor.class) {
            ofMaps = false;
            return true;
        }
        if (step instanceof FeedForwardToCnnPreProcessor images && stages.isEmpty()) {
            example = new long[] {1, images.getNumChannels(), images.getInputHeight(), images.getInputWidth()};
            ofMaps = true;
            return true;
        }
        return step == null;
    }

    private boolean onMaps(Layer layer) {
        Class<?> kind = layer.getClass();
        return layer.getIDropout() == null
                && ((kind == ConvolutionLayer.class && convolution((ConvolutionLayer) layer))
                        || (kind == SubsamplingLayer.class && pooling((SubsamplingLayer) layer))
                        || (kind == BatchNormalization.class && batchNorm((BatchNormalization) layer)));
    }

    private boolean onRows(Layer layer) {
        if (layer.getIDropout() instanceof Dropout dropout && dropout.getPSchedule() == null) {
            stages.add(new InvertedDropout(dropout.getP()));
        } else if (layer.getIDropout() != null) {
            return false;
        }
        return (layer.getClass() == DenseLayer.class && dense((DenseLayer) layer))
                || (layer.getClass() == OutputLayer.class && output((OutputLayer) layer));
    }

    private boolean convolution(ConvolutionLayer layer) {
        return layer.hasBias()
                && layer.getCnn2dDataFormat() == CNN2DFormat.NCHW
                && layer.getConvolutionMode() != ConvolutionMode.Causal
                && Arrays.equals(layer.getDilation(), new int[] {1, 1})
                && weighted(layer, lambda -> new Convolution(layer, lambda))
                && activation(layer);
    }

    /** ReLU moves behind it, where it has a quarter of the numbers and gives the same. */
    private boolean pooling(SubsamplingLayer layer) {
        boolean rectified = !stages.isEmpty() && stages.get(stages.size() - 1) instanceof Relu;
        stages.add(stages.size() - (rectified ? 1 : 0), new MaxPooling());
        return layer.getPoolingType() == PoolingType.MAX
                && layer.getCnn2dDataFormat() == CNN2DFormat.NCHW
                && layer.getConvolutionMode() == ConvolutionMode.Truncate
                && Arrays.equals(layer.getKernelSize(), WINDOW)
                && Arrays.equals(layer.getStride(), WINDOW)
                && Arrays.equals(layer.getPadding(), new int[] {0, 0})
                && Arrays.equals(layer.getDilation(), new int[] {1, 1});
    }

    private boolean batchNorm(BatchNormalization layer) {
        stages.add(new BatchNorm(layer.getEps(), layer.getDecay()));
        statistics += 2 * layer.getNOut();
        parameters -= 2 * layer.getNOut();
        return layer.getCnn2DFormat() == CNN2DFormat.NCHW && !layer.isUseLogStd() && !layer.isLockGammaBeta();
    }

    private boolean dense(DenseLayer layer) {
        return layer.hasBias()
                && !layer.hasLayerNorm()
                && weighted(layer, lambda -> new Dense((int) layer.getNOut(), lambda))
                && activation(layer);
    }

    private boolean output(OutputLayer layer) {
        softmax = layer.getActivationFn() instanceof ActivationSoftmax;
        crossEntropy = softmax
                && List.of(new LossMCXENT(), new LossNegativeLogLikelihood()).stream()
                        .anyMatch(plain -> plain.equals(layer.getLossFn())
                                && plain.getClass() == layer.getLossFn().getClass());
        return layer.hasBias()
                && weighted(layer, lambda -> new Dense((int) layer.getNOut(), lambda))
                && (softmax || layer.getActivationFn() instanceof ActivationIdentity);
    }

    /** @param stage for the coefficient of its penalty */
    private boolean weighted(BaseLayer layer, DoubleFunction<Stage> stage) {
        List<Regularization> penalties = Objects.requireNonNullElse(layer.getRegularization(), List.of());
        if (penalties.isEmpty()) {
            stages.add(stage.apply(0));
        } else if (penalties.size() == 1 && penalties.get(0) instanceof L2Regularization l2) {
            stages.add(stage.apply(l2.getL2().valueAt(0, 0)));
        } else {
            return false;
        }
        return layer.getWeightNoise() == null
                && Objects.requireNonNullElse(layer.getRegularizationBias(), List.of())
                        .isEmpty();
    }

    private boolean activation(BaseLayer layer) {
        boolean rectified = new ActivationReLU().equals(layer.getActivationFn());
        if (rectified) {
            stages.add(new Relu());
        }
        return rectified || layer.getActivationFn() instanceof ActivationIdentity;
    }

    List<Stage> stages() {
        return stages;
    }

    long[] shape(int examples) {
        long[] shape = example.clone();
        shape[0] = examples;
        return shape;
    }

    boolean endsInSoftmax() {
        return softmax;
    }

    int parameters() {
        return (int) parameters;
    }

    int statistics() {
        return (int) statistics;
    }
}
