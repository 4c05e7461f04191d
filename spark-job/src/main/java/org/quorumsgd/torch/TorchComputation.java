package org.quorumsgd.torch;

import java.util.function.DoubleSupplier;
import org.apache.commons.rng.UniformRandomProvider;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.learning.ExampleBatch;
import org.quorumsgd.learning.NetworkComputation;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.Vector;

/** Gradients and outputs of a network, by libtorch. */
final class TorchComputation implements NetworkComputation {
    private final DeviceMemory memory;
    private final DeviceResidence residence;
    private final LossGradient gradient;
    private final Judge judge;

    TorchComputation(DeviceMemory memory, LossGradient gradient, Judge judge) {
        this.memory = memory;
        this.residence = new DeviceResidence(memory);
        this.gradient = gradient;
        this.judge = judge;
    }

    /** Rounds come with vectors of the residence; what else asks for gradients is not counted among their bytes. */
    @Override
    public double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector result) {
        UniformRandomProvider random = RandomStreams.ofKey(key);
        DoubleSupplier work = () -> gradient.take(batch, random, parameters, statistics, result);
        return result instanceof DeviceVector
                ? work.getAsDouble()
                : memory.crossings().without(work);
    }

    @Override
    public void load(Model model) {
        judge.load(model);
    }

    @Override
    public float[] outputs(ExampleBatch batch, long key) {
        return judge.outputs(batch, key);
    }

    @Override
    public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        return judge.recalibratedStatistics(batches);
    }

    @Override
    public Residence residence() {
        return memory.device().holdsVectors() ? residence : Residence.HOST;
    }

    @Override
    public void close() {
        residence.close();
        gradient.close();
        judge.close();
        memory.close();
    }
}
