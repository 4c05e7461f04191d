package org.quorumsgd.training.gate;

import java.util.stream.DoubleStream;
import org.apache.commons.math3.stat.StatUtils;

/** The count, mean and standard deviation of some numbers. */
record Moments(long count, double mean, double deviation) {
    static final Moments NONE = new Moments(0, 0, 0);
    /** Fewer rows prove nothing. */
    static final int FEWEST = 20;
    /** Chance exceeds this many standard errors in 1 of 16,000 comparisons. */
    static final double CERTAIN = 4;

    static Moments of(DoubleStream numbers) {
        double[] values = numbers.toArray();
        return values.length == 0
                ? NONE
                : new Moments(values.length, StatUtils.mean(values), Math.sqrt(StatUtils.populationVariance(values)));
    }

    /** Describes a variable that is 1 in some rows and 0 in the others. */
    static Moments ofShare(long some, long rows) {
        double share = (double) some / Math.max(1, rows);
        return new Moments(rows, share, Math.sqrt(share * (1 - share)));
    }

    Moments plus(Moments other) {
        if (count == 0 || other.count == 0) {
            return count == 0 ? other : this;
        }
        double share = (double) other.count / (count + other.count);
        double gap = other.mean - mean;
        double variance = (1 - share) * deviation * deviation
                + share * other.deviation * other.deviation
                + share * (1 - share) * gap * gap;
        return new Moments(count + other.count, mean + share * gap, Math.sqrt(variance));
    }

    /** Returns the squared standard error of the mean. */
    double uncertainty() {
        return deviation * deviation / count;
    }

    /** Returns whether the difference of the means is beyond chance, even if both have the larger deviation. */
    boolean differsFrom(Moments other) {
        return Math.abs(mean - other.mean) > chance(other) * Math.max(deviation, other.deviation);
    }

    /** Returns whether the ratio of two positive means is beyond chance. Unlike the difference, it shows another unit despite a heavy tail. */
    boolean differsInRatioFrom(Moments other) {
        return Math.abs(StrictMath.log(mean / other.mean))
                > chance(other) * Math.max(deviation / mean, other.deviation / other.mean);
    }

    private double chance(Moments other) {
        return CERTAIN * Math.sqrt(1.0 / count + 1.0 / other.count);
    }
}
