package org.quorumsgd.model.task;

/** (o - t)^2 / 2 of one output o. */
public record Squared() implements NetworkLoss {

    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double difference = (double) outputs[first] - target;
        gradient[first] = (float) difference;
        return difference * difference / 2;
    }
}
