package org.quorumsgd.data.split;

import com.clearspring.analytics.stream.cardinality.CardinalityMergeException;
import com.clearspring.analytics.stream.cardinality.HyperLogLog;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;

/** Estimates how many rows have a {@link TableSplit#position position} of their own, and keeps the extreme ones. Sketches can be combined in any order. */
public final class PositionSketch implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int SAMPLE = 256;

    /** So many copies of a row stay on one side of the split. */
    static final int TOGETHER = 32;

    /** Positions are counted in so many intervals. */
    static final int BUCKETS = 4096;

    /** The standard error is 1.6 %. */
    private final HyperLogLog distinct = new HyperLogLog(12);

    private final long[] buckets = new long[BUCKETS];
    private final TreeSet<Double> smallest = new TreeSet<>();
    private double limit = Double.POSITIVE_INFINITY;
    private double largest = Double.NEGATIVE_INFINITY;
    private long rows;
    private boolean hasMissing;

    /** Takes in the position at this place of a row. */
    public void add(InternalRow row, int place) {
        if (row.isNullAt(place)) {
            hasMissing = true;
        } else if (!Double.isNaN(row.getDouble(place))) {
            rows++;
            buckets[Math.floorMod((long) (row.getDouble(place) * BUCKETS), BUCKETS)]++;
            distinct.offerHashed((long) (row.getDouble(place) * 0x1p53) << 11);
        }
    }

    /** Takes in the position of a row that has a label. */
    public void keep(double position) {
        largest = position > largest ? position : largest; // the rows of a test file have NaN
        if (position < limit && smallest.add(position) && smallest.size() > SAMPLE) {
            limit = smallest.last();
            smallest.remove(limit);
        }
    }

    /** Returns what a run with this rule records of the rows. A rule that draws no rows has given them no positions. */
    public SeenRows seen(SplitRule rule) {
        return rule.testFraction() + rule.validationFraction() > 0
                ? SeenRows.of(rule.hashesWholeRows() ? List.copyOf(smallest) : List.of(), largest)
                : SeenRows.UNKNOWN;
    }

    public void add(PositionSketch other) {
        rows += other.rows;
        Arrays.setAll(buckets, i -> buckets[i] + other.buckets[i]);
        other.smallest.forEach(this::keep);
        largest = Math.max(largest, other.largest);
        hasMissing |= other.hasMissing;
        try {
            distinct.addAll(other.distinct);
        } catch (CardinalityMergeException e) {
            throw new IllegalStateException("all sketches have the same size", e);
        }
    }

    /** Returns whether {@link SplitFitter#confirmed} would change nothing. Its limit of one half is six standard errors of both estimates away. */
    public boolean showsDistinctRows() {
        return !hasMissing
                && distinct.cardinality() >= 0.75 * rows
                && !hasFrequentRow(Arrays.stream(buckets).max().orElseThrow(), rows);
    }

    /** Returns whether the fullest interval holds about a thousandth of all rows, which chance would not give it. */
    static boolean hasFrequentRow(long fullest, long rows) {
        return fullest > TOGETHER + rows / 1000;
    }
}
