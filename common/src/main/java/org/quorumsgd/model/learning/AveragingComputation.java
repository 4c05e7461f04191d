package org.quorumsgd.model.learning;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.SparseGradient;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.JoinedVector;
import org.quorumsgd.vector.Vector;

/**
 * A computation that adds the examples' offsets to its outputs, and also evaluates ensembles. A loaded model with k times the network's parameters predicts the mean of its k members'
 * class probabilities, or of their predicted numbers. Any other model, and all training, is left to the wrapped computation.
 */
public final class AveragingComputation implements NetworkComputation {
    private final NetworkComputation computation;
    private final int dimension;
    private final NetworkLoss loss;

    /** The members of the loaded ensemble; empty while a single model is loaded. */
    private List<Model> members = List.of();

    private AveragingComputation(NetworkComputation computation, int dimension, NetworkLoss loss) {
        this.computation = computation;
        this.dimension = dimension;
        this.loss = loss;
    }

    /** Wraps the computation of a network with {@code dimension} parameters. */
    public static NetworkComputation of(NetworkComputation computation, int dimension, NetworkLoss loss) {
        return new AveragingComputation(computation, dimension, loss);
    }

    @Override
    public double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
        return computation.gradient(batch, key, parameters, statistics, gradient);
    }

    @Override
    public SparseGradient sparseGradient(
            ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
        return computation.sparseGradient(batch, key, parameters, statistics, gradient);
    }

    @Override
    public void load(Model model) {
        if (model.parameters().length() == dimension) {
            members = List.of();
            computation.load(model);
        } else {
            members = model.members(dimension);
        }
    }

    @Override
    public void unload() {
        members = List.of();
        computation.unload();
    }

    /** Sums the members' predictions in double precision, in the members' order. */
    @Override
    public float[] outputs(ExampleBatch batch, long key) {
        if (members.isEmpty()) {
            return batch.withOffsets(computation.outputs(batch, key));
        }
        double[] sums = new double[batch.size() * loss.outputs()];
        for (Model member : members) {
            computation.load(member);
            float[] outputs = batch.withOffsets(computation.outputs(batch, key));
            for (int i = 0; i < sums.length; i++) {
                sums[i] += (float) loss.link().prediction(outputs[i]);
            }
        }
        float[] mean = new float[sums.length];
        for (int i = 0; i < sums.length; i++) {
            mean[i] = loss.link().output(sums[i] / members.size());
        }
        return mean;
    }

    /** Returns the statistics of an ensemble's members one after another. */
    @Override
    public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        if (members.isEmpty()) {
            return computation.recalibratedStatistics(batches);
        }
        List<Vector> statistics = new ArrayList<>();
        for (Model member : members) {
            computation.load(member);
            statistics.add(HeapVector.owning(computation.recalibratedStatistics(batches)));
        }
        return JoinedVector.of(statistics).hostValues();
    }

    @Override
    public Residence residence() {
        return computation.residence();
    }

    @Override
    public void close() {
        computation.close();
    }
}
