package org.quorumsgd.model.task;

import java.util.stream.IntStream;

/**
 * What the outputs for some examples are compared with.
 *
 * @param values of shape (examples, labels): indices of classes, or labels in the scaled unit of training
 * @param weights of the examples in the loss, class weights included; empty if all are 1
 * @param bases what has been subtracted from each example's target in place of an offset, in the same unit; empty if nothing has
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares targets
public record Targets(double[] values, float[] weights, float[] bases) {
    /** Takes the targets as training stores them. */
    public Targets(float[] values, float[] weights, float[] bases) {
        this(IntStream.range(0, values.length).mapToDouble(at -> values[at]).toArray(), weights, bases);
    }

    /** Does the same for targets without bases. */
    public Targets(float[] values, float[] weights) {
        this(values, weights, new float[0]);
    }

    public double base(int example) {
        return bases.length == 0 ? 0 : bases[example];
    }

    public double weight(int example) {
        return weights.length == 0 ? 1 : weights[example];
    }
}
