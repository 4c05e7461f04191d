package org.quorumsgd.dl4j;

import java.util.HashMap;
import java.util.Map;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.layers.BaseOutputLayer;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.Vector;

/** Gradients and outputs of a Deeplearning4j network. */
final class Dl4jComputation implements NetworkComputation {
    private final MultiLayerConfiguration configuration;
    private final Input.Floats input;
    private final NetworkLoss loss;
    /** None where the network's own loss function is the loss. */
    private final @Nullable OutputLoss outputLoss;

    private final MultiLayerNetwork network;
    private final NetworkGradient gradient;
    private final NetworkEvaluator evaluator;
    /** One for each size: an agent's minibatches, and its probe batch when it is first asked for. */
    private final Map<Integer, Minibatch> minibatches = new HashMap<>();

    Dl4jComputation(
            MultiLayerConfiguration configuration,
            Input.Floats input,
            NetworkLoss loss,
            BatchNormEvaluation batchNorm) {
        this.configuration = configuration;
        this.input = input;
        this.loss = loss;
        this.evaluator = new NetworkEvaluator(configuration, input, batchNorm);
        this.network = new MultiLayerNetwork(configuration);
        Temporaries.keptDuring(network::init);

        this.gradient = new NetworkGradient(network, network.getLayers());
        this.outputLoss = CrossEntropy.isOfBackend(loss) ? null : new OutputLoss(loss);
        if (outputLoss != null) {
            ((BaseOutputLayer) network.getOutputLayer().conf().getLayer()).setLossFn(outputLoss);
        }
    }

    @Override
    public double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector result) {
        Minibatch minibatch = minibatches.computeIfAbsent(
                batch.size(),
                size -> Minibatch.empty(
                        configuration,
                        input,
                        loss.outputs(),
                        size,
                        network.params().dataType()));
        if (outputLoss == null) {
            minibatch.fillLabels(batch);
        } else {
            outputLoss.take(batch);
        }
        HostTransfer.write(batch.features(), minibatch.features());
        network.setInput(minibatch.features());
        network.setLabels(minibatch.labels());
        return gradient.take(batch.size(), key, parameters, statistics, result);
    }

    @Override
    public void load(Model model) {
        evaluator.load(model);
    }

    @Override
    public float[] outputs(ExampleBatch batch, long key) {
        return evaluator.outputs(batch);
    }

    @Override
    public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        return evaluator.recalibratedStatistics(batches);
    }

    @Override
    public void close() {
        NativeMemory.free(network);
        evaluator.close();
        minibatches.values().forEach(Minibatch::close);
    }
}
