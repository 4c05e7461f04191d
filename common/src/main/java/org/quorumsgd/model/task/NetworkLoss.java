package org.quorumsgd.model.task;

import java.io.Serializable;
import java.util.List;
import org.quorumsgd.model.metric.Metric;

/**
 * What a network's outputs cost. A loss also states its link function, its valid labels and its own metric, so a new one needs no change in the
 * backends, in scoring or in the ONNX model.
 */
public interface NetworkLoss extends Serializable {
    /** Returns how many numbers the network gives for an example. They divide evenly among its labels, label after label. */
    default int outputs() {
        return 1;
    }

    /** Returns how many labels an example has. Its loss is the mean over them. */
    default int labels() {
        return 1;
    }

    /** Returns the loss of each of several labels, or this one. */
    default NetworkLoss ofLabel() {
        return this;
    }

    /**
     * Returns the loss of one label of one example, and writes its gradient.
     *
     * @param outputs of the network for a whole batch, example after example
     * @param first where the label's outputs begin
     * @param target the index of a class, or the label in the scaled unit of training
     * @param gradient of the same length; d loss / d outputs is written from {@code first} on, so a caller that descends moves against it
     */
    double of(float[] outputs, int first, float target, float[] gradient);

    default Link link() {
        return Link.IDENTITY;
    }

    default LabelRange range() {
        return LabelRange.ANY;
    }

    /** Returns whether a label's pull on the model is bounded, however far off it is. */
    default boolean isRobust() {
        return false;
    }

    /** Returns the numbers that {@link Losses#of} needs to make this loss again. */
    default List<Double> parameters() {
        return List.of();
    }

    /** Returns the rising levels of the quantiles that a label's outputs stand for, if they do. */
    default List<Double> quantiles() {
        return List.of();
    }

    /** Returns the name of the metric that is closest to this loss. Unless that is RMSE or MAE, it is the mean of {@link #deviance}. */
    default String criterion() {
        return Metric.RMSE;
    }

    /** Returns one row's term of the loss's own metric, from a label and its predictions in the label's unit.  */
    default double deviance(double[] predictions, double label) {
        return (predictions[0] - label) * (predictions[0] - label);
    }
}
