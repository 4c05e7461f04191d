package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.softmax;

import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.NoGradGuard;
import org.bytedeco.pytorch.Tensor;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * Computes the outputs of a described network, without dropout. Batch norm uses the statistics of the model, running or recalibrated, or those of the evaluation
 * batch.
 */
final class TorchEvaluator implements Judge {
    private final int statistics;
    private final boolean probabilities;
    private final boolean batchStatistics;
    private final DeviceMemory memory;
    private final TorchModel model;

    TorchEvaluator(
            Architecture network,
            NetworkLoss loss,
            BatchNormEvaluation batchNorm,
            Arithmetic arithmetic,
            TorchDevice device) {
        this.statistics = network.statisticCount();
        this.probabilities = loss instanceof CrossEntropy;
        this.batchStatistics = batchNorm == BatchNormEvaluation.BATCH;
        this.memory = new DeviceMemory(device);
        this.model = new TorchModel(network, arithmetic, memory);
    }

    @Override
    public void load(Model judged) {
        TorchLibrary.oneThread();
        try (NoGradGuard plain = new NoGradGuard();
                PointerScope copies = new PointerScope()) {
            model.load(memory.tensor(judged.parameters()), memory.tensor(judged.statistics()));
        }
    }

    @Override
    public float[] outputs(ExampleBatch batch, long key) {
        TorchLibrary.oneThread();
        try (NoGradGuard plain = new NoGradGuard();
                PointerScope tensorsOfThisBatch = new PointerScope()) {
            Pass pass = batchStatistics ? Pass.byBatch() : Pass.byStatistics();
            Tensor outputs = logits(batch, pass);
            return memory.download(probabilities ? softmax(outputs, 1) : outputs);
        }
    }

    @Override
    public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        TorchLibrary.oneThread();
        double[] sums = new double[statistics];
        int count = 0;
        for (ExampleBatch batch : batches) {
            float[] moments = moments(batch);
            for (int j = 0; j < sums.length; j++) {
                sums[j] += moments[j];
            }
            count++;
        }
        float[] means = new float[sums.length];
        for (int j = 0; j < means.length; j++) {
            means[j] = (float) (sums[j] / count);
        }
        return means;
    }

    private float[] moments(ExampleBatch batch) {
        try (NoGradGuard plain = new NoGradGuard();
                PointerScope tensorsOfThisBatch = new PointerScope()) {
            Pass pass = Pass.byBatch();
            logits(batch, pass);
            return memory.download(pass.moments());
        }
    }

    private Tensor logits(ExampleBatch batch, Pass pass) {
        return FirstPasses.alone(
                model.shape(FirstPasses.Direction.FORWARD, batch.size(), false),
                () -> model.logits(model.inputs(batch.inputs(), batch.size()), pass));
    }

    @Override
    public void close() {
        model.close();
    }
}
