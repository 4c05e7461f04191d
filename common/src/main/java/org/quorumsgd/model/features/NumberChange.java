package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Decides whether an earlier model's scaling and bins still resolve a number about as well as new ones.
 *
 * @param fresh the number as it is fitted to the sample
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares changes
public record NumberChange(BinnedNumber fresh, float[] sample) {
    /** Fewer rows, or a smaller share of them, show no change. */
    private static final int FEWEST_ROWS = 10;

    private static final double SMALLEST_SHARE = 0.01;

    /** This share of the values may lie beyond the earlier bins. */
    private static final double OUTSIDE = 0.2;

    /** The scale, or the number of bins in use, may differ by this factor. */
    private static final double FACTOR = 2.5;

    /** A time gains bins as it passes, and starts over when it has more than these. */
    private static final int MOST_BINS = 64;

    /** Returns the change of a number that had one value, unless it still nearly has. */
    public Optional<String> sinceConstant() {
        return Optional.of("no longer constant").filter(reason -> matters(row -> sample[row] != fresh.median()));
    }

    /**
     * Returns in a few words why the number must be learnt anew, if it must.
     *
     * @param values the sample as the earlier model reads it, which may subtract another origin
     */
    public Optional<String> since(BinnedNumber earlier, float[] values) {
        if (!earlier.gaps() && matters(row -> !Float.isFinite(sample[row]))) {
            return Optional.of("new missing values");
        }
        // In a column that is mostly 0, only the other values show a new unit.
        int[] rows = IntStream.range(0, sample.length)
                .filter(row -> Float.isFinite(sample[row]) && sample[row] != fresh.median())
                .toArray();
        if (rows.length < FEWEST_ROWS) {
            return Optional.empty();
        }
        return Optional.of("another range")
                .filter(reason -> earlier.bins() == 0
                        ? isScaledOtherwise(earlier, values, rows)
                        : missesBins(earlier, values, rows));
    }

    private boolean matters(IntPredicate row) {
        return IntStream.range(0, sample.length).filter(row).count()
                >= Math.max(FEWEST_ROWS, SMALLEST_SHARE * sample.length);
    }

    private boolean isScaledOtherwise(BinnedNumber earlier, float[] values, int[] rows) {
        double median = (double) fresh.median() + values[rows[0]] - sample[rows[0]];
        return Math.abs(median - earlier.median()) > FACTOR * earlier.scale()
                || Math.max(fresh.scale() / earlier.scale(), earlier.scale() / fresh.scale()) > FACTOR;
    }

    private boolean missesBins(BinnedNumber earlier, float[] values, int[] rows) {
        double[] shares = shares(earlier.edges(), values, rows);
        if (fresh.bounded()) {
            return shares[0] > OUTSIDE || earlier.bins() > MOST_BINS || !earlier.bounded();
        }
        return shares[0] + shares[shares.length - 1] > OUTSIDE
                || (fresh.bins() > 0
                        && concentration(shares) > FACTOR * concentration(shares(fresh.edges(), sample, rows)));
    }

    /** Returns the shares of some rows below the edges, in each bin, and above the edges. */
    private static double[] shares(float[] edges, float[] values, int[] rows) {
        double[] shares = new double[edges.length + 1];
        for (int row : rows) {
            int found = Arrays.binarySearch(edges, values[row] + 0f);
            shares[found < 0 ? -1 - found : Math.max(1, found)] += 1.0 / rows.length;
        }
        return shares;
    }

    /** Returns the probability that two rows fall into one bin. */
    private static double concentration(double[] shares) {
        return DoubleStream.of(shares).map(share -> share * share).sum();
    }
}
