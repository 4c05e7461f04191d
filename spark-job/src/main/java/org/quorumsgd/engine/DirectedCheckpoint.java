package org.quorumsgd.engine;

import org.apache.spark.rdd.CheckpointRDD;
import org.apache.spark.rdd.RDD;
import org.apache.spark.rdd.RDDCheckpointData;
import org.apache.spark.rdd.ReliableCheckpointRDD$;
import scala.Option;

/**
 * Spark's reliable checkpoint of an RDD, written to a given directory. {@code RDD.checkpoint} takes the directory from the context,
 * where it would be set for the caller and for all other runs too.
 */
final class DirectedCheckpoint<T> extends RDDCheckpointData<T> {
    private static final long serialVersionUID = 1L;
    private static final int DEFAULT_BLOCK_SIZE = -1;

    private final transient RDD<T> rdd;
    private final String directory;

    private DirectedCheckpoint(RDD<T> rdd, String directory) {
        super(rdd, rdd.elementClassTag());
        this.rdd = rdd;
        this.directory = directory;
    }

    /** Marks the RDD for a checkpoint, as {@code RDD.checkpoint} does. */
    static <T> void mark(RDD<T> rdd, String directory) {
        rdd.checkpointData_$eq(Option.apply(new DirectedCheckpoint<>(rdd, directory)));
    }

    @Override
    public CheckpointRDD<T> doCheckpoint() {
        return ReliableCheckpointRDD$.MODULE$.writeRDDToCheckpointDirectory(
                rdd, directory, DEFAULT_BLOCK_SIZE, rdd.elementClassTag());
    }
}
