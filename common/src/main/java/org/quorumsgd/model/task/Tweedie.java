package org.quorumsgd.model.task;

import java.util.List;

/**
 * exp((2 - p) o) / (2 - p) - t exp((1 - p) o) / (1 - p) for a target t of at least 0 whose expected value is exp(o). That is -ln of the Tweedie
 * density with variance proportional to the mean to the power p, without the terms that are free of o (J&oslash;rgensen 1987).
 *
 * @param power p, between 1 and 2, where the distribution has exact zeros and positive amounts
 */
public record Tweedie(double power) implements NetworkLoss {
    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double ofMean = StrictMath.exp((2 - power) * outputs[first]);
        double ofTarget = target * StrictMath.exp((1 - power) * outputs[first]);
        gradient[first] = (float) (ofMean - ofTarget);
        return ofMean / (2 - power) - ofTarget / (1 - power);
    }

    @Override
    public Link link() {
        return Link.LOG;
    }

    @Override
    public LabelRange range() {
        return LabelRange.NOT_NEGATIVE;
    }

    @Override
    public List<Double> parameters() {
        return List.of(power);
    }

    @Override
    public String criterion() {
        return "Tweedie deviance";
    }

    /** Returns 2 (y^(2-p) / ((1 - p) (2 - p)) - y m^(1-p) / (1 - p) + m^(2-p) / (2 - p)) for the label y and the prediction m. */
    @Override
    public double deviance(double[] predictions, double label) {
        double mean = predictions[0];
        double ofLabel = label == 0
                ? 0
                : StrictMath.pow(label, 2 - power) / (2 - power) - label * StrictMath.pow(mean, 1 - power);
        return 2 * (ofLabel / (1 - power) + StrictMath.pow(mean, 2 - power) / (2 - power));
    }
}
