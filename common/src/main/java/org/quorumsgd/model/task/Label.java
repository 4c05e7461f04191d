package org.quorumsgd.model.task;

import java.io.Serializable;

/**
 * A label column and its scaling: the network learns the target (label - mean) / scale. The index of a class has mean 0 and scale 1.
 *
 * @param mean 0 unless the link is the identity
 * @param scale the label's standard deviation, or its mean with the logarithmic link, so that a network begins near it
 * @param nonNegative whether negative predictions become 0, because no training row has a negative label; only with the identity link
 */
public record Label(String name, double mean, double scale, boolean nonNegative) implements Serializable {
    /** Makes a label whose predictions have no floor. */
    public Label(String name, double mean, double scale) {
        this(name, mean, scale, false);
    }

    /** Returns this label with the mean and the scale of another. */
    public Label scaledLike(Label other) {
        return new Label(name, other.mean, other.scale, nonNegative);
    }

    /** Returns the lowest prediction, in the label's unit: 0 or negative infinity. */
    public double floor() {
        return nonNegative ? 0 : Double.NEGATIVE_INFINITY;
    }

    /** Raises a prediction in the label's unit to the floor. NaN stays. */
    public double floored(double prediction) {
        return Math.max(floor(), prediction);
    }

    /** Scales a label before it is rounded to a float, so that one far from 0 keeps its precision. */
    public float target(double label) {
        return (float) scaled(label);
    }

    public double scaled(double label) {
        return (label - mean) / scale;
    }

    /** Returns the label that a target or a scaled prediction stands for. */
    public double unscaled(double target) {
        return mean + scale * target;
    }
}
