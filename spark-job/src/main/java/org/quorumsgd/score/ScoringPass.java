package org.quorumsgd.score;

import java.io.Serializable;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.model.TrainedModel;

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
        implements Serializable {
    /** How {@code explain} shows it. */
    @Override
    public String toString() {
        return "Quorum model " + model.id();
    }
}
