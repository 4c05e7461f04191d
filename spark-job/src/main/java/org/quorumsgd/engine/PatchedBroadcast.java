package org.quorumsgd.engine;

import java.util.Optional;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.BlockResult;
import org.apache.spark.storage.BroadcastBlockId;
import org.apache.spark.storage.StorageLevel;
import org.quorumsgd.compress.Change;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.reflect.ClassTag$;

/**
 * A broadcast vector that differs little from an earlier one. An executor that holds the earlier one fetches only the {@link Change}, and stores the
 * result where Spark looks for the broadcast's value and later frees it. Any other executor fetches the whole vector.
 *
 * @param base the id of the earlier broadcast, which may have been destroyed
 */
record PatchedBroadcast(SentVector.Broadcasted whole, long base, Broadcast<byte[]> patch, Compression compression)
        implements SentVector {
    /** Sends the successive values of one vector. */
    static final class Sender {
        private float[] last = {};
        private long lastId;

        SentVector send(JavaSparkContext context, Vector vector, Compression compression) {
            float[] values = vector.hostValues();
            SentVector sent = SentVector.send(context, HeapVector.owning(values));
            if (sent instanceof Broadcasted whole) {
                Optional<Change> patch = Change.between(last, values, compression);
                if (patch.isPresent()) {
                    sent = new PatchedBroadcast(
                            whole, lastId, context.broadcast(patch.get().bytes()), compression);
                }
                last = values;
                lastId = whole.values().id();
            }
            return sent;
        }
    }

    @Override
    public Vector vector() {
        try {
            synchronized (PatchedBroadcast.class) { // once for all agents of an executor
                restore(SparkEnv.get().blockManager());
            }
        } catch (LinkageError e) { // a vendor's Spark may have another block manager
            LoggerFactory.getLogger(PatchedBroadcast.class).debug("The whole vector is fetched", e);
        }
        return whole.vector();
    }

    private void restore(BlockManager blocks) {
        BroadcastBlockId target = new BroadcastBlockId(whole.values().id(), "");
        if (blocks.getStatus(target).isDefined()) {
            return;
        }
        Option<BlockResult> earlier = blocks.getLocalValues(new BroadcastBlockId(base, ""));
        if (earlier.isDefined()) {
            // Reading to the end releases the block's lock.
            float[] values = ((float[]) earlier.get().data().toList().head()).clone();
            new Change(patch.value()).applyTo(values, 0, values.length, compression);
            blocks.putSingle(target, values, StorageLevel.MEMORY_AND_DISK(), false, ClassTag$.MODULE$.AnyRef());
        }
    }

    @Override
    public void destroy() {
        whole.destroy();
        patch.destroy();
    }

    @Override
    public void retire() {
        whole.retire();
    }
}
