package org.quorumsgd.ui;

import java.util.List;
import org.apache.spark.util.kvstore.KVIndex;

/** The warnings of a run in Spark's store, in the order in which they came. */
record WarningsRow(String runId, List<String> texts) {

    @KVIndex
    public String key() {
        return runId;
    }
}
