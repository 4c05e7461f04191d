package org.quorumsgd.model.metric;

import java.io.Serializable;
import java.util.Arrays;

/**
 * The weighted sums for one numeric label: predictions o and targets t in the scaled unit of training, in which t is of the order of 1.
 * Every mean is sum w x / sum w, and NaN without rows.
 */
public final class LabelSums implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int WEIGHT = 0;
    private static final int ABSOLUTE = 1;
    private static final int SQUARED = 2;
    private static final int TARGET = 3;
    private static final int TARGET_SQUARED = 4;
    private static final int DEVIANCE = 5;
    private static final int COVERED = 6;

    private final double[] sums = new double[COVERED + 1];
    private final Ranking ranking = new Ranking();

    /**
     * Adds a row.
     *
     * @param deviance the row's value of the loss's own metric
     * @param covered whether the target lies between the outer predicted quantiles
     */
    public void add(double prediction, double target, double deviance, boolean covered, double weight) {
        double difference = prediction - target;
        sums[WEIGHT] += weight;
        sums[ABSOLUTE] += weight * Math.abs(difference);
        sums[SQUARED] += weight * difference * difference;
        sums[TARGET] += weight * target;
        sums[TARGET_SQUARED] += weight * target * target;
        sums[DEVIANCE] += weight * deviance;
        sums[COVERED] += covered ? weight : 0;
    }

    void add(LabelSums other) {
        Arrays.setAll(sums, j -> sums[j] + other.sums[j]);
        ranking.add(other.ranking);
    }

    /** Returns the ranking, which the caller fills if the predictions are probabilities. */
    public Ranking ranking() {
        return ranking;
    }

    /** Returns sqrt(mean (o - t)^2). */
    public double rootMeanSquare() {
        return Math.sqrt(mean(SQUARED));
    }

    /** Returns mean |o - t|. */
    public double meanAbsolute() {
        return mean(ABSOLUTE);
    }

    public double targetMean() {
        return mean(TARGET);
    }

    /** Returns sum w (o - t)^2 / sum w (t - mean t)^2, which is 1 - R². It is not finite if all targets are equal. */
    public double unexplained() {
        double variation = sums[TARGET_SQUARED] - sums[TARGET] * sums[TARGET] / sums[WEIGHT];
        return sums[SQUARED] / (variation > 1e-13 * sums[TARGET_SQUARED] ? variation : 0); // less is rounding
    }

    public double meanDeviance() {
        return mean(DEVIANCE);
    }

    public double coverage() {
        return mean(COVERED);
    }

    private double mean(int which) {
        return sums[which] / sums[WEIGHT];
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LabelSums label && Arrays.equals(sums, label.sums) && ranking.equals(label.ranking);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sums);
    }
}
