package org.quorumsgd.model.task;

import org.quorumsgd.model.metric.Metric;

/** d^2 / 2 for a difference d = o - t of up to 1 to either side, |d| - 1/2 beyond (Huber 1964). */
public record Huber() implements NetworkLoss {

    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double difference = (double) outputs[first] - target;
        gradient[first] = (float) Math.max(-1, Math.min(1, difference));
        return Math.abs(difference) <= 1 ? difference * difference / 2 : Math.abs(difference) - 0.5;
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
