package org.quorumsgd.model.task;

import java.util.List;

/**
 * The mean over the levels q of max(q d, (q - 1) d), where d = t - o_q is the distance from the target t to the output for that level. It is
 * smallest if o_q is the q-quantile of t (Koenker and Bassett 1978).
 *
 * @param quantiles the levels, rising, between 0 and 1
 */
public record Pinball(List<Double> quantiles) implements NetworkLoss {
    public Pinball {
        quantiles = List.copyOf(quantiles);
    }

    @Override
    public int outputs() {
        return quantiles.size();
    }

    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double sum = 0;
        for (int j = 0; j < outputs(); j++) {
            double distance = (double) target - outputs[first + j];
            gradient[first + j] = (float) (-slope(j, distance) / outputs());
            sum += slope(j, distance) * distance;
        }
        return sum / outputs();
    }

    private double slope(int output, double distance) {
        return quantiles.get(output) - (distance < 0 ? 1 : 0);
    }

    @Override
    public List<Double> parameters() {
        return quantiles;
    }

    @Override
    public String criterion() {
        return "pinball loss";
    }

    @Override
    public double deviance(double[] predictions, double label) {
        double sum = 0;
        for (int j = 0; j < outputs(); j++) {
            sum += slope(j, label - predictions[j]) * (label - predictions[j]);
        }
        return sum / outputs();
    }

    @Override
    public boolean isRobust() {
        return true;
    }
}
