package org.quorumsgd.ui;

import java.util.Optional;
import org.apache.spark.util.kvstore.KVIndex;
import org.quorumsgd.event.BatchUpdated;

/** The newest state of the application's batch in Spark's store; see {@link BatchUpdated}. */
record BatchRow(String batchId, String report, double seconds, int toDo, boolean ended, String page) {
    /** An application has one batch. */
    static final String KEY = "batch";

    /** Returns nothing for an event that lacks what a page needs. */
    static Optional<BatchRow> of(BatchUpdated event) {
        return event.batchId() == null || event.report() == null || event.page() == null
                ? Optional.empty()
                : Optional.of(new BatchRow(
                        event.batchId(), event.report(), event.seconds(), event.toDo(), event.ended(), event.page()));
    }

    @KVIndex
    public String key() {
        return KEY;
    }
}
