package org.quorumsgd.engine.sharding;

import java.util.Optional;
import org.apache.spark.storage.BlockId;
import org.apache.spark.storage.BlockManagerMaster;
import org.apache.spark.storage.BroadcastBlockId;

/**
 * The name of a slice. To Spark it is a block of a broadcast, the only kind that a decommissioned executor still stores and never migrates.
 *
 * @param group of the blocks that are freed together, a number from {@code SparkContext.newRddId}
 */
public record SliceId(int group, int index) {
    /** Far above the numbers of real broadcasts. */
    private static final long FIRST = 1L << 40;

    BroadcastBlockId block() {
        return new BroadcastBlockId(FIRST + group, Integer.toString(index));
    }

    static Optional<SliceId> of(BlockId block) {
        return block instanceof BroadcastBlockId id && id.broadcastId() >= FIRST
                ? Optional.of(new SliceId((int) (id.broadcastId() - FIRST), Integer.parseInt(id.field())))
                : Optional.empty();
    }

    /** Frees a group in all JVMs. */
    public static void free(BlockManagerMaster master, int group, boolean waits) {
        master.removeBroadcast(FIRST + group, true, waits);
    }
}
