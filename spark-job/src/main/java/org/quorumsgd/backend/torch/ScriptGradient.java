package org.quorumsgd.backend.torch;

import org.apache.commons.rng.UniformRandomProvider;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Tensor;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.Vector;

/**
 * Computes the gradient of a TorchScript in training mode. The module is copied for every minibatch, runs unoptimised, and locks
 * the random generator if it uses it. Otherwise a round would depend on what ran before or beside it.
 */
final class ScriptGradient implements LossGradient {
    private final ScriptNetwork network;
    private final NetworkLoss loss;
    private final DeviceMemory memory;
    private final ScriptModule file;
    private final L2Penalty penalty;
    private final float[] mean;

    ScriptGradient(ScriptNetwork network, NetworkLoss loss, DeviceMemory memory) {
        this.network = network;
        this.loss = loss;
        this.memory = memory;
        this.file = ScriptModule.load(network.bytes(), memory.device());
        this.penalty = L2Penalty.of(network.parameterBlocks(), network.l2());
        this.mean = new float[network.dimension()];
    }

    @Override
    public double take(
            ExampleBatch batch, UniformRandomProvider random, Vector parameters, Vector statistics, Vector gradient) {
        TorchLibrary.oneThread();
        return FirstPasses.alone(
                network.shape(FirstPasses.Direction.GRADIENT, batch.size()),
                () -> step(batch, random, parameters, statistics, gradient));
    }

    private double step(
            ExampleBatch batch, UniformRandomProvider random, Vector parameters, Vector statistics, Vector gradient) {

        try (PointerScope tensorsOfThisStep = new PointerScope()) {
            ScriptPass pass = new ScriptPass(network, file, memory, parameters, statistics, true);
            TorchLoss at =
                    TorchLoss.of(loss, pass.logits(batch.features(), batch.size(), random.nextLong()), batch, memory);
            Tensor found = pass.gradient(at.differentiable());
            double value =
                    network.l2() == 0 ? at.mean() : at.mean() + penalty.addTo(memory.tensor(parameters), found, memory);
            memory.assign(gradient, found, mean);
            memory.assign(statistics, pass.statistics(), new float[network.statisticCount()]);
            return value;
        }
    }

    @Override
    public void close() {
        file.close();
    }
}
