package org.quorumsgd.model.metric;

import java.io.Serializable;

/** The weighted distribution of a number, for its quantiles. */
public record Distribution(RankedSums sums) implements Serializable {
    private static final int WEIGHT = 0;
    private static final int WEIGHTED_VALUE = 1;
    private static final int SQUARED_WEIGHT = 2;

    /** Keeps rounding from raising a rank such as 0.9 x 10. */
    private static final double ROUNDING = 1 - 1e-12;

    /** Makes an empty distribution. */
    public Distribution() {
        this(new RankedSums(3));
    }

    /** Adds a value with a weight above 0. A value that is not finite is left out. */
    public void add(float value, double weight) {
        if (Float.isFinite(value)) {
            sums.add(RankedSums.keyOf(value), weight, weight * value, weight * weight);
        }
    }

    public void add(Distribution other) {
        sums.add(other.sums);
    }

    /** Returns the smallest value at or below which at least this share of the weight lies, or 0 if there is no value. */
    public double quantile(double level) {
        double wanted = level * sums.total(WEIGHT);
        double seen = 0;
        for (int bin = 0; bin < sums.bins(); bin++) {
            seen += sums.sum(bin, WEIGHT);
            if (seen >= wanted) {
                return sums.sum(bin, WEIGHTED_VALUE) / sums.sum(bin, WEIGHT);
            }
        }
        return 0;
    }

    /** Returns (sum w)^2 / sum w^2, which is the number of values if their weights are equal. */
    public double effectiveSize() {
        return sums.bins() == 0 ? 0 : sums.total(WEIGHT) * sums.total(WEIGHT) / sums.total(SQUARED_WEIGHT);
    }

    /**
     * Returns the bound for a new value from the same source. For a level q above 1/2 it has the rank ceil(q (n + 1)) among n values, and below 1/2
     * the rank ceil((1 - q) (n + 1)) from the top; n is the {@link #effectiveSize}. Beyond the last rank it is the outermost value.
     */
    public double conformalQuantile(double level) {
        int bins = sums.bins();
        if (level == 0.5 || bins == 0) {
            return quantile(level);
        }
        double wanted = Math.max(level, 1 - level) * (1 + 1 / effectiveSize()) * sums.total(WEIGHT) * ROUNDING;
        double seen = 0;
        int bin = 0;
        for (int rank = 0; rank < bins && seen < wanted; rank++) {
            bin = level > 0.5 ? rank : bins - 1 - rank;
            seen += sums.sum(bin, WEIGHT);
        }
        return sums.sum(bin, WEIGHTED_VALUE) / sums.sum(bin, WEIGHT);
    }

    /** Returns the fewest values among which the rank of {@link #conformalQuantile} exists. */
    public static long fewestFor(double level) {
        return (long) Math.ceil(1 / Math.min(level, 1 - level) - 1 - 1e-6);
    }
}
