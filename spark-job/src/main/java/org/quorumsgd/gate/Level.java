package org.quorumsgd.gate;

import org.apache.commons.math3.stat.StatUtils;

/** The mean and the standard deviation of a label's absolute value, or of whether a row has a class. */
record Level(long rows, double mean, double deviation) {
    /** Chance exceeds this many standard errors in 1 of 16,000 comparisons. */
    static final double CERTAIN = 4;

    static Level of(double[] values) {
        return new Level(values.length, StatUtils.mean(values), Math.sqrt(StatUtils.populationVariance(values)));
    }

    /** Returns the level of all other classes. */
    Level complement() {
        return new Level(rows, 1 - mean, deviation);
    }

    /** Returns whether this mean is more than a factor above another, and either their difference or their ratio is beyond chance. */
    boolean exceeds(Level lower, double factor) {
        double chance = CERTAIN * Math.sqrt(1.0 / rows + 1.0 / lower.rows);
        return mean > factor * lower.mean
                && (mean - lower.mean > chance * Math.max(deviation, lower.deviation)
                        || StrictMath.log(mean / lower.mean)
                                > chance * Math.max(deviation / mean, lower.deviation / lower.mean));
    }
}
