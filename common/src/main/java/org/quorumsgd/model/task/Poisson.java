package org.quorumsgd.model.task;

/** exp(o) - t o, of a count t whose expected value is exp(o): -ln of its Poisson probability, without ln t!. */
public record Poisson() implements NetworkLoss {

    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double rate = StrictMath.exp(outputs[first]);
        gradient[first] = (float) (rate - target);
        return rate - (double) target * outputs[first];
    }

    @Override
    public Link link() {
        return Link.LOG;
    }

    @Override
    public LabelRange range() {
        return LabelRange.COUNTS;
    }

    @Override
    public String criterion() {
        return "Poisson deviance";
    }

    /** Returns 2 (y ln(y / m) - y + m) for the label y and the prediction m. */
    @Override
    public double deviance(double[] predictions, double label) {
        return 2 * ((label == 0 ? 0 : label * StrictMath.log(label / predictions[0])) - label + predictions[0]);
    }
}
