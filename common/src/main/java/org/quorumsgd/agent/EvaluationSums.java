package org.quorumsgd.agent;

import java.io.Serializable;

/**
 * What an evaluation adds up; a monoid under {@link #plus} with {@link #ZERO}. Loss sums are doubles: combine shards in
 * agent order.
 *
 * @param lossSum sum of the examples' weighted losses, without regularization
 * @param errors examples whose most probable class is wrong; negative where examples have no class
 * @param count examples
 * @param scores for other measures
 */
public record EvaluationSums(double lossSum, long errors, long count, Scores scores) implements Serializable {
    public static final EvaluationSums ZERO = new EvaluationSums(0, 0, 0);

    /** A less probable class costs a loss of -ln of this, as Deeplearning4j clips its softmax: a confident mistake is finite. */
    public static final double SMALLEST_PROBABILITY = 1e-10;

    private static final int NO_CLASS = -1;

    /** Without other measures. */
    public EvaluationSums(double lossSum, long errors, long count) {
        this(lossSum, errors, count, Scores.NONE);
    }

    /** Returns -ln of the probability of one example's class, at most that of {@link #SMALLEST_PROBABILITY}; NaN if any probability is NaN. */
    public static double logLoss(float[] probabilities, int label) {
        return mostProbable(probabilities) == NO_CLASS
                ? Double.NaN
                : -StrictMath.log(Math.max(probabilities[label], SMALLEST_PROBABILITY));
    }

    /** The prediction for one example: the most probable class, the first of several; -1 where a probability is NaN. */
    public static int mostProbable(float[] probabilities) {

        int best = 0;
        for (int c = 0; c < probabilities.length; c++) {
            if (Float.isNaN(probabilities[c])) {
                return NO_CLASS;
            }
            if (probabilities[c] > probabilities[best]) {
                best = c;
            }
        }
        return best;
    }

    public EvaluationSums plus(EvaluationSums other) {
        return new EvaluationSums(
                lossSum + other.lossSum, errors + other.errors, count + other.count, scores.plus(other.scores));
    }

    /** Returns the weighted mean loss, which is NaN when nothing was counted. */
    public double meanLoss() {
        return lossSum / scores.lossWeight(count);
    }

    /**
     * Weighted fraction of examples classified wrongly, in [0, 1]; of predicted numbers the part of the variance that is left, 1 - R^2. NaN when
     * nothing was counted or there is neither.
     */
    public double errorRate() {
        return scores.sums().map(MetricSums::errorRate).orElse(errors < 0 ? Double.NaN : (double) errors / count);
    }
}
