package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Arrays;

/** Counts a column's values in a few bins by their hash, which shows whether one value has taken the column over. */
final class ValueCounts implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int BITS = 6;
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private final long[] bins = new long[1 << BITS];

    /** A missing value is not counted. */
    void add(float value) {
        if (Float.isFinite(value)) {
            int bits = Float.hashCode(value);
            bins[(bits ^ bits >>> 16) * GOLDEN_RATIO >>> (Integer.SIZE - BITS)]++;
        }
    }

    void add(ValueCounts other) {
        Arrays.setAll(bins, bin -> bins[bin] + other.bins[bin]);
    }

    long count() {
        return Arrays.stream(bins).sum();
    }

    /** Returns the share of the most frequent value, with the few others that fall into its bin. */
    double largestShare() {
        return (double) Arrays.stream(bins).max().orElseThrow() / count();
    }
}
