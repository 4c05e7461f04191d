package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.Arrays;

/**
 * Sums from which measures of predictions follow, beside loss and errors; a monoid under {@link #plus} with {@link #NONE}. Immutable.
 *
 * <p>Of numbers o predicted for t: sum |o - t|, sum (o - t)^2, sum t, sum t^2. Of two classes: how many examples of each have which
 * probability of the second one, in {@link #BINS} equal steps.
 */
public final class Scores implements Serializable {
    public static final Scores NONE = new Scores(new double[0], new long[0]);

    private static final long serialVersionUID = 1L;

    private static final int BINS = 4096;
    private static final int ABSOLUTE = 0;
    private static final int SQUARED = 1;
    private static final int TARGET = 2;
    private static final int TARGET_SQUARED = 3;

    private final double[] sums;
    private final long[] histogram;

    private Scores(double[] sums, long[] histogram) {
        this.sums = sums;
        this.histogram = histogram;
    }

    /** Of predicted numbers. */
    public static Scores ofNumbers(float[] predictions, float[] targets) {
        double[] sums = new double[TARGET_SQUARED + 1];
        for (int i = 0; i < targets.length; i++) {
            double difference = (double) predictions[i] - targets[i];
            sums[ABSOLUTE] += Math.abs(difference);
            sums[SQUARED] += difference * difference;
            sums[TARGET] += targets[i];
            sums[TARGET_SQUARED] += (double) targets[i] * targets[i];
        }
        return new Scores(sums, new long[0]);
    }

    /**
     * Of two classes.
     *
     * @param probabilities of both, (labels, 2), example after example; an example whose are no numbers has the worst place
     * @param labels 0 or 1
     */
    public static Scores ofTwoClasses(float[] probabilities, int[] labels) {
        long[] histogram = new long[2 * BINS];
        for (int i = 0; i < labels.length; i++) {
            float second = probabilities[2 * i + 1];
            int bin = Float.isNaN(second) ? (labels[i] == 1 ? 0 : BINS - 1) : (int) Math.min(BINS - 1, second * BINS);
            histogram[labels[i] * BINS + bin]++;
        }
        return new Scores(new double[0], histogram);
    }

    public Scores plus(Scores other) {
        if (other.sums.length + other.histogram.length == 0) {
            return this;
        }
        if (sums.length + histogram.length == 0) {
            return other;
        }
        double[] bothSums = new double[sums.length];
        Arrays.setAll(bothSums, j -> sums[j] + other.sums[j]);
        long[] both = new long[histogram.length];
        Arrays.setAll(both, j -> histogram[j] + other.histogram[j]);
        return new Scores(bothSums, both);
    }

    boolean isOfNumbers() {
        return sums.length > 0;
    }

    /** sqrt(sum (o - t)^2 / n); NaN where it is not of numbers. */
    public double rootMeanSquare(long count) {
        return isOfNumbers() ? Math.sqrt(sums[SQUARED] / count) : Double.NaN;
    }

    /** Returns sum t / n, or NaN if the sums are not of numbers. */
    public double targetMean(long count) {
        return isOfNumbers() ? sums[TARGET] / count : Double.NaN;
    }

    /** Returns sqrt(sum (t - mean t)^2 / n), or NaN if the sums are not of numbers. */
    public double targetDeviation(long count) {
        double mean = targetMean(count);
        return isOfNumbers() ? Math.sqrt(Math.max(0, sums[TARGET_SQUARED] / count - mean * mean)) : Double.NaN;
    }

    /** sum |o - t| / n; NaN where it is not of numbers. */
    public double meanAbsolute(long count) {
        return isOfNumbers() ? sums[ABSOLUTE] / count : Double.NaN;
    }

    /**
     * The part of the targets' variance that predictions leave, sum (o - t)^2 / sum (t - mean t)^2, which is 1 - R^2: 0 for perfect
     * predictions, 1 for their mean. NaN where it is not of numbers.
     */
    public double unexplained(long count) {
        return isOfNumbers()
                ? sums[SQUARED] / (sums[TARGET_SQUARED] - sums[TARGET] * sums[TARGET] / count)
                : Double.NaN;
    }

    /**
     * The chance that an example of the second class has a higher probability of it than one of the first, with half of the ties: the area
     * under the ROC curve, up to examples whose probabilities differ by less than 1 / {@link #BINS}. NaN without examples of both.
     */
    public double areaUnderCurve() {
        double won = 0;
        double first = 0;
        double second = 0;
        for (int bin = 0; bin < histogram.length / 2; bin++) {
            won += histogram[BINS + bin] * (first + histogram[bin] / 2.0);
            first += histogram[bin];
            second += histogram[BINS + bin];
        }
        return won / (first * second);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Scores scores
                && Arrays.equals(sums, scores.sums)
                && Arrays.equals(histogram, scores.histogram);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(sums) + Arrays.hashCode(histogram);
    }

    @Override
    public String toString() {
        return "Scores" + Arrays.toString(sums);
    }
}
