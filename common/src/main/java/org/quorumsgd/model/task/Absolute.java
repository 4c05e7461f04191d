package org.quorumsgd.model.task;

import org.quorumsgd.model.metric.Metric;

/** |o - t| of one output o; the gradient at o = t is 0. */
public record Absolute() implements NetworkLoss {

    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double difference = (double) outputs[first] - target;
        gradient[first] = (float) Math.signum(difference);
        return Math.abs(difference);
    }

    @Override
    public String criterion() {
        return Metric.MAE;
    }

    @Override
    public boolean isRobust() {
        return true;
    }
}
