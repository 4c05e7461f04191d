package org.quorumsgd.learning;

/** exp(o) - t o, of a count t whose expected value is exp(o): -ln of its Poisson probability, without ln t!. */
public record Poisson() implements NetworkLoss {
    @Override
    public int outputs() {
        return 1;
    }

    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double rate = StrictMath.exp(outputs[first]);
        gradient[first] = (float) (rate - target);
        return rate - (double) target * outputs[first];
    }

    @Override
    public float prediction(float output) {
        return (float) StrictMath.exp(output);
    }

    @Override
    public float output(float prediction) {
        return (float) StrictMath.log(Math.max(prediction, Float.MIN_VALUE));
    }
}
