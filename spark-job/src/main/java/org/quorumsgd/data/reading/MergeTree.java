package org.quorumsgd.data.reading;

import org.apache.spark.api.java.JavaRDD;

/** Chooses the shape of the tree in which the partitions' samples are merged. */
public final class MergeTree {
    /** A sample has several megabytes, so neither a task nor the driver should get many. */
    private static final int BRANCHES = 8;

    private MergeTree() {}

    public static int depth(JavaRDD<?> parts) {
        return (int) Math.max(2, Math.ceil(Math.log(parts.getNumPartitions()) / Math.log(BRANCHES)));
    }
}
