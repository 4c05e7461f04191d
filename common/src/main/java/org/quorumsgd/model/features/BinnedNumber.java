package org.quorumsgd.model.features;

import java.io.Serializable;
import java.util.Arrays;

/**
 * The features of one number x.
 *
 * <ul>
 *   <li>The dense feature is {@code softClip((x - median) / scale)}.
 *   <li>Bin j has the piecewise-linear feature clamp((x - e_j) / (e_(j+1) - e_j), 0, 1) - [j &lt; origin] (Gorishniy, Rubachev &amp;
 *       Babenko 2022). The last term makes all of them 0 at the edge e_origin, so the bins on either side of that edge form a {@link
 *       SparseRows#chain chain} that ends there, and x needs at most two entries.
 *   <li>Each point has a feature that is 1 where x equals it.
 *   <li>A missing x makes all these 0. It has a feature of its own if training had gaps.
 * </ul>
 *
 * @param index which of the column's numbers x is derived from
 * @param scale positive, in the unit of x
 * @param edges e_0 to e_B in increasing order; none for no bins
 * @param origin from 0 to B
 * @param points frequent values in increasing order
 * @param bounded whether the dense feature is constant beyond the edges, as the bins are
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares transforms
public record BinnedNumber(
        int index,
        CalendarPart part,
        float median,
        float scale,
        float[] edges,
        int origin,
        float[] points,
        boolean gaps,
        boolean bounded)
        implements Serializable {
    public BinnedNumber(
            int index,
            CalendarPart part,
            float median,
            float scale,
            float[] edges,
            int origin,
            float[] points,
            boolean gaps) {
        this(index, part, median, scale, edges, origin, points, gaps, false);
    }

    /** Returns the same number without extrapolation. If it has no bins, it gets one over the given range. */
    public BinnedNumber boundedTo(float minimum, float maximum) {
        float[] bounds =
                bins() > 0 ? edges : minimum < maximum ? new float[] {minimum, maximum} : new float[] {minimum};
        return new BinnedNumber(index, part, median, scale, bounds, origin, points, gaps, true);
    }

    /** Returns the same features with the index -1, which matches no number of a column. */
    public BinnedNumber withoutSource() {
        return new BinnedNumber(-1, part, median, scale, edges, origin, points, gaps, bounded);
    }

    /** Returns whether both are derived from the same number of a column in the same way. */
    public boolean hasSourceOf(BinnedNumber other) {
        return index == other.index && part == other.part;
    }

    public int bins() {
        return Math.max(0, edges.length - 1);
    }

    /** Returns the number of sparse features: the bins, then the points, then the one for a missing value. */
    public int lookups() {
        return bins() + points.length + (gaps ? 1 : 0);
    }

    /** Returns the dense feature of a finite x. */
    public float dense(float x) {
        return Transform.softClip(
                (double) (bounded ? Math.max(edges[0], Math.min(edges[bins()], x)) : x) - median, scale);
    }

    /** Returns the same number with only features that never fall as it rises. */
    public BinnedNumber withoutPoints() {
        return new BinnedNumber(index, part, median, scale, edges, origin, new float[0], gaps, bounded);
    }

    /** Writes the features of x, whose sparse ones begin at {@code first} among those of the column. */
    void write(float x, int first, FeatureWriter to) {
        if (!Float.isFinite(x)) {
            to.dense(0);
            if (gaps) {
                to.lookup(first + lookups() - 1, 1);
            }
            return;
        }
        int bins = bins();
        to.dense(dense(x));
        if (bins > 0) {
            writeBins(x < edges[0] ? edges[0] : x > edges[bins] ? edges[bins] : x, first, to);
        }
        int point = points.length == 0 ? -1 : Arrays.binarySearch(points, x + 0f);
        if (point >= 0) {
            to.lookup(first + bins + point, 1);
        }
    }

    /** Takes an x from e_0 to e_B. Where it falls is unpredictable, so arithmetic stands in for branches. */
    private void writeBins(float x, int first, FeatureWriter to) {
        int bin = 0;
        for (int left = edges.length - 1; left > 1; left -= left >> 1) {
            int half = left >> 1;
            bin += half & ~(Float.floatToRawIntBits(x - edges[bin + half]) >> 31);
        }
        int below = (bin - origin) >> 31; // -1 or 0
        int sign = below | 1;
        float feature = (float) (((double) x - edges[bin]) / ((double) edges[bin + 1] - edges[bin])) + below;
        to.lookup(first + bin, feature);
        if (bin != origin + below) {
            to.lookup(first + bin - sign, sign - feature);
        }
    }

    /** Writes the {@link SparseRows#chain links} of the bins, which begin at {@code first}. */
    void link(byte[] links, int first) {
        for (int bin = 0; bin < bins(); bin++) {
            links[first + bin] = (byte) (bin > origin ? -1 : bin < origin - 1 ? 1 : 0);
        }
    }
}
