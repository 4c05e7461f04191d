package org.quorumsgd.features;

import java.util.Arrays;
import java.util.Optional;

/** Chooses the scaling, the bins and the points of a number from a sample of its training values. */
public final class BinFitter {
    private BinFitter() {}

    /**
     * Fits one number. The result does not depend on the order of the values.
     *
     * @param index which of the column's numbers the values are
     * @param sample the values, with NaN for missing ones
     * @param bins the largest number of bins; 0 scales the number only
     * @return nothing if the sample is constant
     */
    public static Optional<BinnedNumber> fit(int index, CalendarPart part, float[] sample, int bins) {
        float[] sorted = finiteSorted(part, sample);
        boolean gaps = sorted.length < sample.length;
        if (sorted.length == 0 || (!gaps && sorted[0] == sorted[sorted.length - 1])) {
            return Optional.empty();
        }
        float median = quantile(sorted, 1, 2);
        float[] distinct = distinct(sorted);
        float[] edges = bins == 0 || distinct.length <= 2 ? new float[0] : edges(distinct, bins);
        int origin = 0;
        while (origin + 1 < edges.length && edges[origin + 1] <= median) {
            origin++;
        }
        return Optional.of(new BinnedNumber(index, part, median, scale(sorted), edges, origin, new float[0], gaps));
    }

    /** Returns the interquartile range; half the range where that is 0; and 1 where that is 0 too. */
    private static float scale(float[] sorted) {
        double quartiles = (double) quantile(sorted, 3, 4) - quantile(sorted, 1, 4);
        double scale = quartiles > 0 ? quartiles : ((double) sorted[sorted.length - 1] - sorted[0]) / 2;
        return (float) scale > 0 ? (float) Math.min(scale, Float.MAX_VALUE) : 1;
    }

    /** Takes quantiles of the distinct values, because those of the rows would all coincide in a column that is mostly 0. */
    private static float[] edges(float[] distinct, int bins) {
        float[] edges = new float[bins + 1];
        for (int j = 0; j <= bins; j++) {
            edges[j] = quantile(distinct, j, bins);
        }
        return distinct(edges);
    }

    private static float quantile(float[] sorted, int numerator, int denominator) {
        return sorted[(int) (((sorted.length - 1L) * numerator + denominator / 2) / denominator)];
    }

    private static float[] finiteSorted(CalendarPart part, float[] sample) {
        float[] finite = new float[sample.length];
        int count = 0;
        for (float value : sample) {
            float x = part.of(value);
            if (Float.isFinite(x)) {
                finite[count++] = x + 0f;
            }
        }
        Arrays.sort(finite, 0, count);
        return Arrays.copyOf(finite, count);
    }

    private static float[] distinct(float[] sorted) {
        float[] distinct = new float[sorted.length];
        int count = 0;
        for (float x : sorted) {
            if (count == 0 || distinct[count - 1] != x) {
                distinct[count++] = x;
            }
        }
        return Arrays.copyOf(distinct, count);
    }
}
