package org.quorumsgd.model.learning;

import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.SparseGradient;
import org.quorumsgd.model.network.MonotoneWeights;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/** What a backend computes: gradients and outputs of a batch. Used by one thread at a time. */
public interface NetworkComputation extends AutoCloseable {
    /**
     * The mean loss over a batch and its gradient, as {@link org.quorumsgd.agent.Objective#gradient} promises.
     *
     * @param key of what the network draws, such as dropout
     */
    double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient);

    /** See {@link org.quorumsgd.agent.Objective#sparseGradient}. */
    default SparseGradient sparseGradient(
            ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
        return new SparseGradient(
                gradient(batch, key, parameters, statistics, gradient), Ranges.whole(gradient.length()));
    }

    /** Does the same as {@link #gradient} for parameters that stand for constrained weights. */
    default double monotoneGradient(
            MonotoneWeights constraints,
            ExampleBatch batch,
            long key,
            Vector parameters,
            Vector statistics,
            Vector gradient) {
        double loss = gradient(batch, key, constraints.weights(parameters), statistics, gradient);
        constraints.chain(parameters.hostValues(), ((HeapVector) gradient).hostValues());
        return loss;
    }

    /** Takes over the model that is judged until the next call; it must not change meanwhile. */
    void load(Model model);

    /** That model is no longer needed. */
    default void unload() {}

    /**
     * What the loss judges, example after example, without dropout.
     *
     * @param key of what a network draws even so
     */
    float[] outputs(ExampleBatch batch, long key);

    /** The means over batches of the statistics by which training would normalise each of them, shape (m,), m > 0. */
    float[] recalibratedStatistics(Iterable<ExampleBatch> batches);

    /** See {@link org.quorumsgd.agent.Objective#residence}. */
    default Residence residence() {
        return Residence.HOST;
    }

    @Override
    void close();
}
