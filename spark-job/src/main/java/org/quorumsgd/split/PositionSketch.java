package org.quorumsgd.split;

import com.clearspring.analytics.stream.cardinality.CardinalityMergeException;
import com.clearspring.analytics.stream.cardinality.HyperLogLog;
import java.io.Serializable;
import org.apache.spark.sql.catalyst.InternalRow;

/** Estimates how many rows have a {@link TableSplit#position position} of their own. Sketches can be combined in any order. */
public final class PositionSketch implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The standard error is 1.6 %. */
    private final HyperLogLog distinct = new HyperLogLog(12);

    private long rows;
    private boolean hasMissing;

    /** Takes in the position at this place of a row. */
    public void add(InternalRow row, int place) {
        if (row.isNullAt(place)) {
            hasMissing = true;
        } else if (!Double.isNaN(row.getDouble(place))) {
            rows++;
            distinct.offerHashed((long) (row.getDouble(place) * 0x1p53) << 11);
        }
    }

    public void add(PositionSketch other) {
        rows += other.rows;
        hasMissing |= other.hasMissing;
        try {
            distinct.addAll(other.distinct);
        } catch (CardinalityMergeException e) {
            throw new IllegalStateException("all sketches have the same size", e);
        }
    }

    /** Returns whether {@link SplitFitter#confirmed} would change nothing. Its limit of one half is six standard errors of both estimates away. */
    public boolean showsDistinctRows() {
        return !hasMissing && distinct.cardinality() >= 0.75 * rows;
    }
}
