package org.quorumsgd.score;

import java.util.Iterator;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.TrainedModel;

/**
 * What a task needs to score its rows.
 *
 * @param counter takes the statistics of the data report; null under {@code transform}
 */
record ScoringPass(
        Broadcast<TrainedModel> model,
        ModelColumns.Reader reader,
        OutputColumns outputs,
        Tally.@Nullable Counter counter)
        implements RowPass {
    @Override
    public Iterator<InternalRow> scored(
            Iterator<InternalRow> rows, int partition, UnsafeProjection inputs, int width, UnsafeProjection result) {
        return new ScoredRows(rows, this, partition, inputs, width, result);
    }

    /** How {@code explain} shows it. */
    @Override
    public String toString() {
        return "Quorum model " + model.id();
    }
}
