package org.quorumsgd.dl4j;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.deeplearning4j.nn.conf.CacheMode;
import org.deeplearning4j.nn.conf.ConvolutionMode;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration.ListBuilder;
import org.deeplearning4j.nn.conf.layers.BatchNormalization;
import org.deeplearning4j.nn.conf.layers.ConvolutionLayer;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.deeplearning4j.nn.conf.layers.PoolingType;
import org.deeplearning4j.nn.conf.layers.SubsamplingLayer;
import org.deeplearning4j.nn.weights.WeightInit;
import org.nd4j.linalg.activations.Activation;
import org.nd4j.linalg.learning.config.NoOp;
import org.nd4j.linalg.lossfunctions.LossFunctions.LossFunction;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Initializer;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.ParameterSpec;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * Translates the presets mlp, lenet and boffi-cnn into Deeplearning4j's layers, with the same flat vectors. It knows only the chains that
 * these presets are made of; other presets are not computed by Deeplearning4j. The network has no updater, because Quorum's optimizers
 * move the parameters.
 */
public final class Dl4jLayers {
    /** Initial parameters come from {@link InitialParameters}, and dropout comes from the step's stream. */
    private static final long UNUSED_SEED = 1;

    private Dl4jLayers() {}

    /**
     * Returns a classifier with softmax if the loss is cross-entropy, and otherwise a network with plain outputs.
     *
     * @param l2 the coefficient c of the penalty c/2 |w|^2 on weights
     * @throws IllegalArgumentException if the network is no such chain
     */
    public static MultiLayerConfiguration of(Architecture architecture, NetworkLoss loss, double l2) {
        ListBuilder list = new NeuralNetConfiguration.Builder()
                .seed(UNUSED_SEED)
                .cacheMode(CacheMode.DEVICE) // The backward pass reuses the forward convolutions.
                .updater(new NoOp())
                .l2(l2)
                .weightInit(WeightInit.UNIFORM)
                .list();
        Input.Floats input = Input.dense(architecture.inputs());
        List<Layer> layers = architecture.layers();
        for (int i = 0; i < layers.size(); i++) {
            String previous = i == 0 ? input.name() : layers.get(i - 1).name();
            require(layers.get(i).inputs().equals(List.of(previous)), layers.get(i));
        }
        Deque<Layer> rest = new ArrayDeque<>(layers);
        Layer last = rest.removeLast();
        double dropout = rest.peekLast() != null && rest.getLast().op() instanceof Op.Dropout
                ? ((Op.Dropout) rest.removeLast().op()).probability()
                : 0;
        while (!rest.isEmpty()) {
            Layer layer = rest.remove();
            if (layer.op() instanceof Op.Linear || layer.op() instanceof Op.Conv2d) {
                require(!rest.isEmpty() && rest.remove().op().equals(Op.Activation.RELU), layer);
            }
            if (!(layer.op() instanceof Op.Flatten)) {
                list.layer(hidden(layer));
            }
        }
        FirstLayer first = layers.get(0).op() instanceof Op.Conv2d ? FirstLayer.IMAGES : FirstLayer.ROWS;
        MultiLayerConfiguration made = list.layer(output(last, loss, dropout))
                .setInputType(first.type(input))
                .build();
        if (architecture.statisticCount() > 0) {
            // Deeplearning4j's JSON reader tells the variance from its logarithm by names that only a first use would
            // enter.
            made.getConfs()
                    .forEach(conf -> conf.getLayer()
                            .initializer()
                            .paramKeys(conf.getLayer())
                            .forEach(conf::addVariable));
        }
        return made;
    }

    private static org.deeplearning4j.nn.conf.layers.Layer hidden(Layer layer) {
        if (layer.op() instanceof Op.Linear linear) {
            return new DenseLayer.Builder()
                    .nOut(linear.outputs())
                    .activation(Activation.RELU)
                    .weightInit(weightInit(layer))
                    .build();
        } else if (layer.op() instanceof Op.Conv2d conv) {
            require(conv.stride() == 1 && (conv.padding() == 0 || 2 * conv.padding() + 1 == conv.kernel()), layer);
            return new ConvolutionLayer.Builder(conv.kernel(), conv.kernel())
                    .nOut(conv.channels())
                    .convolutionMode(conv.padding() == 0 ? ConvolutionMode.Truncate : ConvolutionMode.Same)
                    .cudnnAllowFallback(false) // A silent fallback from oneDNN is slower and gives other bits.
                    .activation(Activation.RELU)
                    .weightInit(weightInit(layer))
                    .build();
        } else if (layer.op() instanceof Op.MaxPool pool && pool.padding() == 0) {
            return new SubsamplingLayer.Builder(PoolingType.MAX)
                    .kernelSize(pool.kernel(), pool.kernel())
                    .stride(pool.stride(), pool.stride())
                    .convolutionMode(ConvolutionMode.Truncate)
                    .build();
        }
        require(layer.op() instanceof Op.BatchNorm, layer);
        // It keeps the variance and not its logarithm, so that the average over agents is the plain one.
        return new BatchNormalization.Builder()
                .useLogStd(false)
                .cudnnAllowFallback(false)
                .build();
    }

    /** Deeplearning4j's dropout is the probability of keeping an input. For a loss that it lacks, the layer only gives the shape. */
    private static OutputLayer output(Layer layer, NetworkLoss loss, double dropout) {
        require(layer.op() instanceof Op.Linear, layer);
        boolean classifier = loss instanceof CrossEntropy;
        OutputLayer.Builder output = new OutputLayer.Builder(classifier ? LossFunction.MCXENT : LossFunction.MSE)
                .nOut(layer.size())
                .activation(classifier ? Activation.SOFTMAX : Activation.IDENTITY)
                .weightInit(weightInit(layer));
        return (dropout > 0 ? output.dropOut(1 - dropout) : output).build();
    }

    /** Finds Deeplearning4j's name for the distribution of a layer's weights. */
    private static WeightInit weightInit(Layer layer) {
        ParameterSpec weight = layer.parameter("weight");
        double fanIn = (double) weight.length() / weight.shape().get(0);
        double fanOut = (double) weight.length() / weight.shape().get(1);
        if (weight.initializer().equals(Initializer.he(fanIn))) {
            return WeightInit.RELU;
        } else if (weight.initializer().equals(Initializer.xavier(fanIn, fanOut))) {
            return WeightInit.XAVIER;
        }
        require(weight.initializer().equals(Initializer.fanInUniform(fanIn)), layer);
        return WeightInit.UNIFORM;
    }

    private static void require(boolean condition, Layer layer) {
        if (!condition) {
            throw new IllegalArgumentException("The layer " + layer.name() + " has no translation into Deeplearning4j");
        }
    }
}
