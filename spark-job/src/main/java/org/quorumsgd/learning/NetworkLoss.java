package org.quorumsgd.learning;

import java.io.Serializable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Scores;

/** What a network's outputs cost. A new loss is one implementation: every backend trains by {@link #of} and is judged by {@link #evaluate}. */
public interface NetworkLoss extends Serializable {
    /** Numbers that the network gives for an example. */
    int outputs();

    /**
     * The loss of one example and its gradient.
     *
     * @param outputs of the network for a whole batch, example after example
     * @param first where the example's outputs begin
     * @param target what they should be
     * @param gradient of the same length; d loss / d outputs is written from {@code first} on, so a caller that descends moves against it
     */
    double of(float[] outputs, int first, float target, float[] gradient);

    /** The number that an output, the first of an example, stands for. */
    default float prediction(float output) {
        return output;
    }

    /** Returns the output that stands for a predicted number, which is the inverse of {@link #prediction}. */
    default float output(float prediction) {
        return prediction;
    }

    /**
     * Judges a batch.
     *
     * @param outputs of the network, example after example
     */
    default EvaluationSums evaluate(float[] outputs, ExampleBatch batch) {
        float[] predictions = new float[batch.size()];
        for (int b = 0; b < predictions.length; b++) {
            predictions[b] = prediction(outputs[b * outputs()]);
        }
        return new EvaluationSums(
                OutputGradient.of(this, outputs, batch).lossSum(),
                -batch.size(),
                batch.size(),
                Scores.ofNumbers(predictions, batch.targets()));
    }
}
