package org.quorumsgd.agent;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/**
 * What one agent minimizes: the loss on its own data, one minibatch at a time.
 *
 * <p>A call depends on its arguments alone: the minibatch and every random draw are addressed by (agent, step), so any call
 * may be repeated, anywhere, to the bit. Used by one thread at a time.
 */
public interface Objective extends AutoCloseable {
    /**
     * The mean loss over the minibatch of this step and its gradient, regularization included in both.
     *
     * @param step the agent's local step, which names the minibatch
     * @param parameters where loss and gradient are taken, shape (n,); left as it is
     * @param statistics running statistics of the model (batch norm), shape (m,), m = 0 where there are none; moved on in
     *     place by this minibatch
     * @param gradient shape (n,); overwritten with d loss / d parameters, so a caller that descends moves against it
     * @return the mean loss
     */
    double gradient(long step, Vector parameters, Vector statistics, Vector gradient);

    /** Does the same for a gradient whose {@link ParameterBlock#sparseRow large embeddings} are 0, so that only the used rows need to be written. */
    default SparseGradient sparseGradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        return new SparseGradient(gradient(step, parameters, statistics, gradient), Ranges.whole(gradient.length()));
    }

    /**
     * The mean loss over this agent's part of the probe batch and its gradient: {@link #gradient} with the same images and the
     * same draws at every call, so that gradients at different points can be compared.
     *
     * @param parameters shape (n,); left as it is
     * @param statistics shape (m,); left as it is
     * @param gradient shape (n,); overwritten
     */
    double probe(Vector parameters, Vector statistics, Vector gradient);

    /** Evaluates a model on this agent's shard of a split; shards of all agents together are the whole split. */
    EvaluationSums evaluate(Split split, Model model);

    /** Returns the metrics that a model computes for itself from the whole validation split. Only one agent has them. */
    default NamedMeans ownMetrics(Model model) {
        return NamedMeans.NONE;
    }

    /** Does the same for a model that is the result of so many local steps. */
    default NamedMeans ownMetrics(Model model, long step) {
        return ownMetrics(model);
    }

    /** Applies a function to a model's predictions on this agent's shard of a split. Returns nothing if there are no examples to predict. */
    default <R> Optional<R> predicting(Split split, Model model, Function<Predictor, R> work) {
        return Optional.empty();
    }

    /** Hands over a model's predictions for this agent's share of the training examples, if it has any to predict. */
    default void predictTraining(Model model, Consumer<Predictor.Batch> consumer) {}

    /**
     * The statistics that the model's parameters have over one pass through this agent's training data, shape (m,): mean over
     * its minibatches. The model's own statistics are not used.
     */
    Vector recalibratedStatistics(Model model);

    /** Where the vectors are with which {@link #gradient} works best, without copies: host memory, unless an objective says otherwise. */
    default Residence residence() {
        return Residence.HOST;
    }

    /** What the parameter vector consists of, as {@link Problem#blocks()} says; for the naming of what went wrong. */
    List<ParameterBlock> blocks();

    /** Ends the call that another thread is in, if the objective can do that; only {@link #close} may follow. */
    default void abort() {}

    @Override
    void close();
}
