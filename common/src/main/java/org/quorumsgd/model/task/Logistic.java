package org.quorumsgd.model.task;

import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.model.metric.Metric;

/** ln(1 + exp(o)) - t o for a target t from 0 to 1 whose expected value is 1 / (1 + exp(-o)): the binary cross-entropy. */
public record Logistic() implements NetworkLoss {
    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double logit = outputs[first];
        gradient[first] = (float) (link().prediction(logit) - target);
        return Math.max(logit, 0) + StrictMath.log1p(StrictMath.exp(-Math.abs(logit))) - target * logit;
    }

    @Override
    public Link link() {
        return Link.LOGIT;
    }

    @Override
    public LabelRange range() {
        return LabelRange.PROBABILITY;
    }

    @Override
    public String criterion() {
        return Metric.LOG_LOSS;
    }

    @Override
    public double deviance(double[] predictions, double label) {
        return label * surprise(predictions[0]) + (1 - label) * surprise(1 - predictions[0]);
    }

    private static double surprise(double probability) {
        return -StrictMath.log(Math.max(probability, EvaluationSums.SMALLEST_PROBABILITY));
    }
}
