package org.quorumsgd.backend.torch;

import java.util.Arrays;
import java.util.function.DoubleSupplier;
import org.apache.commons.rng.UniformRandomProvider;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.MonotoneWeights;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** Gradients and outputs of a network, by libtorch. */
final class TorchComputation implements NetworkComputation {
    private final DeviceMemory memory;
    private final DeviceResidence residence;
    private final LossGradient gradient;
    private final Judge judge;

    /** The sign of each constrained weight, and NaN for the others. */
    private @Nullable DeviceVector signs;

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
    public double monotoneGradient(
            MonotoneWeights constraints,
            ExampleBatch batch,
            long key,
            Vector parameters,
            Vector statistics,
            Vector result) {
        if (!(result instanceof DeviceVector found)) {
            return NetworkComputation.super.monotoneGradient(constraints, batch, key, parameters, statistics, result);
        }
        try (PointerScope passing = new PointerScope()) {
            Tensor values = memory.tensor(parameters);
            Tensor wanted = signs(constraints);
            Tensor slopes = wanted.neg().where(values.signbit(), wanted).masked_fill(wanted.isnan(), new Scalar(1));
            DeviceVector weights = new DeviceVector(memory, values.mul(slopes));
            double loss = gradient(batch, key, weights, statistics, found);
            weights.free();
            found.tensor().mul_(slopes);
            return loss;
        }
    }

    private Tensor signs(MonotoneWeights constraints) {
        if (signs == null) {
            float[] all = new float[constraints.dimension()];
            Arrays.fill(all, Float.NaN);
            for (int i = 0; i < constraints.places().length; i++) {
                all[constraints.places()[i]] = constraints.signs()[i];
            }
            signs = memory.vector(HeapVector.owning(all));
        }
        return signs.tensor();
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
        if (signs != null) {
            signs.free();
        }
    }
}
