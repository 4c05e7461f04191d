package org.quorumsgd.backend.torch;

import org.apache.commons.rng.UniformRandomProvider;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.NoGradGuard;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.quorumsgd.config.CpuConvolution;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.Vector;

/** Computes the loss and gradient of a described network. */
final class TorchGradient implements LossGradient {
    /** The share of a running statistic that a minibatch replaces, as Deeplearning4j does by default. */
    private static final double STATISTICS_RATE = 0.1;

    private final int statisticCount;
    private final NetworkLoss loss;
    private final DeviceMemory memory;
    private final TorchModel model;
    private final boolean winograd;
    private final L2Penalty penalty;
    private final float[] mean;

    /** @param memory where the network is */
    TorchGradient(
            Architecture network,
            double l2,
            NetworkLoss loss,
            Arithmetic arithmetic,
            CpuConvolution convolution,
            DeviceMemory memory) {
        this.statisticCount = network.statisticCount();
        this.loss = loss;
        this.memory = memory;
        this.model = new TorchModel(network, arithmetic, memory);
        this.winograd = model.allowsWinograd(convolution);
        this.penalty = L2Penalty.of(network, l2);
        this.mean = new float[network.parameterCount()];
    }

    @Override
    public double take(
            ExampleBatch batch, UniformRandomProvider random, Vector parameters, Vector statistics, Vector gradient) {
        TorchLibrary.oneThread();
        return FirstPasses.alone(
                model.shape(FirstPasses.Direction.GRADIENT, batch.size(), winograd),
                () -> step(batch, random, parameters, statistics, gradient));
    }

    private double step(
            ExampleBatch batch, UniformRandomProvider random, Vector parameters, Vector statistics, Vector gradient) {
        try (PointerScope tensorsOfThisStep = new PointerScope()) {
            Tensor before = memory.tensor(statistics);
            try (NoGradGuard plain = new NoGradGuard()) {
                model.load(memory.tensor(parameters), before);
            }
            Pass pass = Pass.dropping(dropout -> model.mask(dropout, batch.size(), random), winograd);
            TorchLoss at =
                    TorchLoss.of(loss, model.logits(model.inputs(batch.inputs(), batch.size()), pass), batch, memory);
            double value = at.mean();
            Tensor found = model.gradient(at.differentiable(), pass);
            try (NoGradGuard plain = new NoGradGuard()) {
                value += penalty.addTo(model.parameters(), found, memory);
                memory.assign(gradient, found, mean);
                if (statisticCount > 0) {
                    memory.assign(statistics, moved(before, pass.moments()), new float[statisticCount]);
                }
            }
            return value;
        }
    }

    /** As Java rounds {@code (float) (before - rate * (before - ofBatch))}. */
    private static Tensor moved(Tensor before, Tensor ofBatch) {
        Tensor step = before.sub(ofBatch).to(ScalarType.Double).mul(new Scalar(STATISTICS_RATE));
        return before.to(ScalarType.Double).sub(step).to(ScalarType.Float);
    }

    @Override
    public void close() {
        model.close();
    }
}
