package org.quorumsgd.dl4j;

import java.util.List;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.layers.BaseLayer;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.factory.Nd4j;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.ExampleBatch;

/**
 * Outputs of a model on held-out examples, without dropout.
 *
 * <p>Batch norm uses the statistics of the model, running or recalibrated, or (as Boffi &amp; Slotine 2020, sec. 6, do) those of the evaluation batch; then
 * the result depends on the batch size.
 */
final class NetworkEvaluator implements AutoCloseable {
    private final MultiLayerNetwork network;
    private final ParameterLayout layout;
    private final Input.Floats input;
    private final boolean batchStatistics;

    NetworkEvaluator(MultiLayerConfiguration configuration, Input.Floats input, BatchNormEvaluation batchNorm) {
        this.network = new MultiLayerNetwork(withoutNoise(configuration));
        Temporaries.keptDuring(network::init);

        this.layout = ParameterLayout.of(network);
        this.input = input;
        this.batchStatistics = batchNorm == BatchNormEvaluation.BATCH;
    }

    void load(Model model) {
        float[] flat = new float[layout.length()];
        layout.join(model.parameters().hostValues(), model.statistics().hostValues(), flat);
        HostTransfer.write(flat, network.params());
    }

    /** Of the last layer, example after example. */
    float[] outputs(ExampleBatch batch) {
        INDArray features = features(batch);
        INDArray output = Temporaries.keptFor(() -> network.output(features, batchStatistics));
        float[] values = new float[Math.toIntExact(output.length())];
        INDArray rows = output.ordering() == 'c' ? output : output.dup('c');
        HostTransfer.read(rows, values);
        rows.close();
        if (output.closeable()) {
            output.close();
        }
        features.close();
        return values;
    }

    /** Each batch is normalised by its own statistics, as in training. */
    float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        BatchNormMeans means = new BatchNormMeans(layout);
        for (ExampleBatch batch : batches) {
            INDArray features = features(batch);
            network.setInput(features);
            // Layers keep their inputs.
            List<INDArray> activations = Temporaries.keptFor(() -> network.feedForward(true, false));
            Temporaries.keptDuring(() -> means.add(network));
            network.clear();
            activations.stream().filter(INDArray::closeable).forEach(INDArray::close);
            if (features.closeable()) {
                features.close();
            }
        }
        return means.statistics();
    }

    private INDArray features(ExampleBatch batch) {
        INDArray features = Nd4j.create(
                network.params().dataType(),
                FirstLayer.inputArrayShape(network.getLayerWiseConfigurations(), input, batch.size()));
        HostTransfer.write(batch.features(), features);
        return features;
    }

    /** In training mode, which batch statistics need, dropout and weight noise would be on. */
    private static MultiLayerConfiguration withoutNoise(MultiLayerConfiguration configuration) {
        MultiLayerConfiguration clone = configuration.clone();
        for (NeuralNetConfiguration conf : clone.getConfs()) {
            conf.getLayer().setIDropout(null);
            if (conf.getLayer() instanceof BaseLayer layer) {
                layer.setWeightNoise(null);
            }
        }
        return clone;
    }

    @Override
    public void close() {
        NativeMemory.free(network);
    }
}
