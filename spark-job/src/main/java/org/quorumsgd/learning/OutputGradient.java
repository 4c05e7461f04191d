package org.quorumsgd.learning;

/**
 * A loss summed over a batch, each example with its weight.
 *
 * @param gradient d lossSum / d outputs, example after example
 */
@SuppressWarnings("ArrayRecordComponent") // a bare array goes to native memory, and no one compares it
public record OutputGradient(double lossSum, float[] gradient) {
    /** @param outputs of the network, example after example */
    public static OutputGradient of(NetworkLoss loss, float[] outputs, ExampleBatch batch) {
        float[] gradient = new float[outputs.length];
        double sum = 0;
        for (int b = 0; b < batch.size(); b++) {
            int first = b * loss.outputs();
            double value = loss.of(outputs, first, batch.targets()[b], gradient);
            if (batch.weights().length > 0) {
                float weight = batch.weights()[b];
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
