package org.quorumsgd.model.learning;

import org.quorumsgd.model.task.NetworkLoss;

/**
 * A loss summed over a batch, each example with its weight.
 *
 * @param gradient d lossSum / d outputs, example after example
 */
@SuppressWarnings("ArrayRecordComponent") // a bare array goes to native memory, and no one compares it
public record OutputGradient(double lossSum, float[] gradient) {
    /** @param outputs of the network without offsets, example after example */
    public static OutputGradient of(NetworkLoss loss, float[] outputs, ExampleBatch batch) {
        float[] shifted = batch.withOffsets(outputs);
        float[] gradient = new float[outputs.length];
        int labels = loss.labels();
        double sum = 0;
        for (int b = 0; b < batch.size(); b++) {
            int first = b * loss.outputs();
            double value = 0;
            for (int label = 0; label < labels; label++) {
                value += loss.of(
                        shifted,
                        first + label * loss.outputs() / labels,
                        batch.targets()[b * labels + label],
                        gradient);
            }
            if (batch.weights().length > 0 || labels > 1) {
                float weight = (batch.weights().length > 0 ? batch.weights()[b] : 1) / labels;
                value *= weight;
                for (int o = first; o < first + loss.outputs(); o++) {
                    gradient[o] *= weight;
                }
            }
            sum += value;
        }
        return new OutputGradient(sum, gradient);
    }
}
