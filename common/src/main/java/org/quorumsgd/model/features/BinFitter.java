package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/** Chooses the scaling, the bins and the points of a number from a sample of its training values. */
public final class BinFitter {
    public static final int BINS = 16;

    /** Longer arrays are taken for embeddings or pixels, which are scaled but not binned. */
    public static final int LONGEST_BINNED = 256;

    private static final int MOST_POINTS = 64;
    private static final int FEWEST_ROWS_AT_POINT = 5;
    private static final double SHARE_AT_POINTS = 0.6;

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
        float[] points = bins > 0 && distinct.length > edges.length && edges.length > 0
                ? points(sorted, distinct, median)
                : new float[0];
        return Optional.of(new BinnedNumber(index, part, median, scale(sorted), edges, origin, points, gaps));
    }

    /**
     * Adds bins above those of an earlier model, for a number that has outgrown them, and a feature for new gaps. It adds no narrow bin, in which a few of the newest rows
     * would decide about all later ones: a number waits until it has outgrown a whole bin, and a time widens its last one.
     */
    public static BinnedNumber grown(BinnedNumber earlier, BinnedNumber fitted) {
        float[] known = earlier.edges();
        float[] edges = fitted.edges();
        boolean gaps = earlier.gaps() || fitted.gaps();
        if (known.length < 2 || edges.length < 2) {
            return joined(earlier, known, fitted, gaps);
        }
        float lastStart = edges[edges.length - 2];
        float end = edges[edges.length - 1];
        if (known[known.length - 1] <= lastStart) {
            return joined(earlier, known, fitted, gaps);
        }
        if (!earlier.bounded() || (earlier.part() != CalendarPart.NONE && end <= known[known.length - 1])) {
            return joined(earlier, known, earlier, gaps);
        }
        // The earlier bins may reach beyond the end.
        int kept = 1;
        while (kept < known.length - 1 && known[kept] < end) {
            kept++;
        }
        float[] moved = Arrays.copyOf(known, kept + 1);
        moved[kept] = end - known[kept - 1] > 2 * (end - lastStart) ? lastStart : end;
        return joined(earlier, moved[kept] > moved[kept - 1] && kept >= earlier.origin() ? moved : known, fitted, gaps);
    }

    /** Returns the earlier number with the known edges, followed by the fitted ones above them. */
    private static BinnedNumber joined(BinnedNumber earlier, float[] known, BinnedNumber fitted, boolean gaps) {
        float[] edges = Arrays.copyOf(known, known.length + fitted.edges().length);
        int count = known.length;
        for (float edge : fitted.edges()) {
            if (count == 0 || edge > edges[count - 1]) {
                edges[count++] = edge;
            }
        }
        return new BinnedNumber(
                earlier.index(),
                earlier.part(),
                earlier.median(),
                earlier.scale(),
                Arrays.copyOf(edges, count),
                known.length == 0 ? fitted.origin() : earlier.origin(),
                earlier.points(),
                gaps,
                earlier.bounded());
    }

    /**
     * Finds the values that are far more frequent than their neighbours, as list prices or tax allowances are. Such a value may mean
     * something that the values beside it do not. Chance makes a few of them in any column, so they count only if most rows have one.
     */
    private static float[] points(float[] sorted, float[] distinct, float median) {
        int[] counts = new int[distinct.length];
        for (int row = 0, value = 0; row < sorted.length; row++) {
            value += sorted[row] == distinct[value] ? 0 : 1;
            counts[value]++;
        }
        int atMedian = Arrays.binarySearch(distinct, median);
        int[] spikes = IntStream.range(0, counts.length)
                .filter(value -> value != atMedian && isSpike(counts, value))
                .toArray();
        if (IntStream.of(spikes).map(value -> counts[value]).sum()
                < SHARE_AT_POINTS * (sorted.length - counts[atMedian])) {
            return new float[0];
        }
        int[] kept = IntStream.of(spikes)
                .boxed()
                .sorted(Comparator.comparingInt(value -> -counts[value]))
                .limit(MOST_POINTS)
                .mapToInt(Integer::intValue)
                .sorted()
                .toArray();
        float[] points = new float[kept.length];
        for (int j = 0; j < kept.length; j++) {
            points[j] = distinct[kept[j]];
        }
        return points;
    }

    /** A spike has three times the rows of one of the two values on either side of it. */
    private static boolean isSpike(int[] counts, int value) {
        return counts[value] >= FEWEST_ROWS_AT_POINT
                && IntStream.rangeClosed(Math.max(0, value - 2), Math.min(counts.length - 1, value + 2))
                        .anyMatch(neighbour -> counts[value] >= 3 * counts[neighbour]);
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
