package org.quorumsgd.model.task;

/** t exp(-o) + o for a target t above 0 whose expected value is exp(o): -ln of its gamma density, without the terms that are free of o. */
public record Gamma() implements NetworkLoss {
    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double ratio = target * StrictMath.exp(-outputs[first]);
        gradient[first] = (float) (1 - ratio);
        return ratio + outputs[first];
    }

    @Override
    public Link link() {
        return Link.LOG;
    }

    @Override
    public LabelRange range() {
        return LabelRange.POSITIVE;
    }

    @Override
    public String criterion() {
        return "gamma deviance";
    }

    /** Returns 2 (y / m - 1 - ln(y / m)) for the label y and the prediction m. */
    @Override
    public double deviance(double[] predictions, double label) {
        return 2 * (label / predictions[0] - 1 - StrictMath.log(label / predictions[0]));
    }
}
