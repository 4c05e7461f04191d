package org.quorumsgd.score;

import java.io.Serializable;

/**
 * The sums behind the regression metrics of predictions o for labels t, in the label's unit. The labels' variance is accumulated around
 * their running mean (Chan, Golub and LeVeque, 1979), so that large labels lose no precision.
 */
final class RegressionSums implements Serializable {
    private static final long serialVersionUID = 1L;

    private long count;
    private double absolute;
    private double squared;
    private double mean;
    private double spread;

    void add(double prediction, double label) {
        add(1, Math.abs(prediction - label), (prediction - label) * (prediction - label), label, 0);
    }

    void add(RegressionSums other) {
        if (other.count > 0) {
            add(other.count, other.absolute, other.squared, other.mean, other.spread);
        }
    }

    private void add(long rows, double theirAbsolute, double theirSquared, double theirMean, double theirSpread) {
        double shift = theirMean - mean;
        double share = (double) rows / (count + rows);
        spread += theirSpread + shift * shift * count * share;
        mean += shift * share;
        absolute += theirAbsolute;
        squared += theirSquared;
        count += rows;
    }

    /** Returns sqrt(sum (o - t)^2 / n). */
    double rootMeanSquaredError() {
        return Math.sqrt(squared / count);
    }

    /** Returns sum |o - t| / n. */
    double meanAbsoluteError() {
        return absolute / count;
    }

    /** Returns 1 - sum (o - t)^2 / sum (t - mean t)^2, which is not finite if all labels are equal. */
    double r2() {
        return 1 - squared / spread;
    }
}
