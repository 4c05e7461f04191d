package org.quorumsgd.model.task;

import org.quorumsgd.agent.EvaluationSums;

/**
 * The loss -ln p_t of an example of class t, p the softmax of the outputs. Backends compute softmax, loss and gradient by themselves, and
 * what is judged are the probabilities p.
 *
 * @param classes at least 2
 * @param weighted whether examples count differently in training, which backends leave to {@link #of}
 * @param smoothing the share s of the target that training spreads over all K classes: the loss becomes -sum_c y_c ln p_c with
 *     y_c = (1 - s) [c = t] + s / K (Szegedy et al. 2016). Evaluation is never smoothed
 */
public record CrossEntropy(int classes, boolean weighted, double smoothing) implements NetworkLoss {
    private static final double LARGEST_LOSS = -StrictMath.log(EvaluationSums.SMALLEST_PROBABILITY);

    /** Makes the loss without label smoothing. */
    public CrossEntropy(int classes, boolean weighted) {
        this(classes, weighted, 0);
    }

    /** Of examples that count the same. */
    public CrossEntropy(int classes) {
        this(classes, false);
    }

    /** Whether a backend computes this loss and its gradient by itself. */
    public static boolean isOfBackend(NetworkLoss loss) {
        return loss instanceof CrossEntropy crossEntropy && !crossEntropy.weighted && crossEntropy.smoothing == 0;
    }

    @Override
    public int outputs() {
        return classes;
    }

    /** d loss / d outputs is p_c - y_c. The loss is at most {@code -ln} of the smallest probability, as backends have it. */
    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        double largest = Double.NEGATIVE_INFINITY;
        for (int c = first; c < first + classes; c++) {
            largest = Math.max(largest, outputs[c]);
        }
        double[] exponentials = new double[classes];
        double sum = 0;
        for (int c = 0; c < classes; c++) {
            exponentials[c] = StrictMath.exp(outputs[first + c] - largest);
            sum += exponentials[c];
        }
        for (int c = 0; c < classes; c++) {
            gradient[first + c] = (float) (exponentials[c] / sum);
        }
        int label = first + (int) target;
        gradient[label] -= 1;
        double loss = StrictMath.log(sum) - (outputs[label] - largest);
        if (smoothing > 0) {
            gradient[label] += (float) smoothing;
            for (int c = first; c < first + classes; c++) {
                gradient[c] -= (float) (smoothing / classes);
                loss += smoothing / classes * (outputs[label] - outputs[c]);
            }
        }
        return Math.min(loss, LARGEST_LOSS);
    }

    @Override
    public Link link() {
        return Link.SOFTMAX;
    }

    /** Turns the logits of some examples into probabilities, in place and with the same bits on every processor. */
    public static void softmax(float[] logits, int classes) {
        for (int first = 0; first < logits.length; first += classes) {
            float largest = logits[first];
            for (int c = first; c < first + classes; c++) {
                largest = Math.max(largest, logits[c]);
            }
            double sum = 0;
            for (int c = first; c < first + classes; c++) {
                logits[c] = logits[c] == largest ? 1 : (float) StrictMath.exp((double) logits[c] - largest);
                sum += logits[c];
            }
            for (int c = first; c < first + classes; c++) {
                logits[c] = (float) (logits[c] / sum);
            }
        }
    }
}
