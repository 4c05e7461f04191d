package org.quorumsgd.model.task;

/** How a network's output stands for a prediction. The JVM and the ONNX model both follow it, and an ensemble averages the predictions. */
public enum Link {
    /** The output is the prediction. */
    IDENTITY,
    /** The output is the logarithm of the prediction. */
    LOG,
    /** The output is the logit of a probability. */
    LOGIT,
    /** The outputs are the logits of classes. A backend applies the softmax itself, so what it returns are the predictions. */
    SOFTMAX;

    /** Returns the prediction that a backend's output stands for, in the scaled unit of training. */
    public double prediction(double output) {
        return switch (this) {
            case IDENTITY, SOFTMAX -> output;
            case LOG -> StrictMath.exp(output);
            case LOGIT -> 1 / (1 + StrictMath.exp(-output));
        };
    }

    /** Returns the finite output that stands for a prediction. */
    public float output(double prediction) {
        return (float)
                switch (this) {
                    case IDENTITY, SOFTMAX -> prediction;
                    case LOG -> StrictMath.log(Math.max((float) prediction, Float.MIN_VALUE));
                    case LOGIT -> StrictMath.log(Math.max(prediction, 1e-38) / Math.max(1 - prediction, 1e-16));
                };
    }
}
