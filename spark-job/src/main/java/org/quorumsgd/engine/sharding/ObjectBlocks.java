package org.quorumsgd.engine.sharding;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.SparkEnv;
import org.apache.spark.storage.BlockResult;
import org.apache.spark.storage.StorageLevel;
import scala.Option;
import scala.reflect.ClassTag$;

/** Objects as blocks of Spark's block manager. While one stays on its holder's heap, Spark serializes it only for other JVMs. */
final class ObjectBlocks {
    /** A fetched block lies outside the heap as a whole, where a container has little room. */
    static final int MOST_BYTES = 256 << 20;

    private ObjectBlocks() {}

    /** Slices of the same group are numbered from 0. */
    static SliceId id(int group, int agent) {
        return new SliceId(group, Integer.MAX_VALUE - agent);
    }

    static void write(SliceId block, Object value, StorageLevel level) {
        SliceBlocks.endIfCancelled();

        SparkEnv.get().blockManager().putSingle(block.block(), value, level, false, ClassTag$.MODULE$.AnyRef());
    }

    /** @throws ShardsLostException if the holder does not have it */
    static Object read(SliceBlocks.Holder holder, SliceId block) {
        SparkEnv spark = SparkEnv.get();
        Option<BlockResult> local = holder.equals(SliceBlocks.Holder.here())
                ? spark.blockManager().getLocalValues(block.block())
                : Option.empty();
        if (local.isDefined()) {
            // Reading to the end releases the block's lock.
            return local.get().data().toList().head();
        }
        // The transport's threads do not know our classes, so this one deserializes.
        List<byte[]> fetched = new ArrayList<>();
        SliceFetching.read(
                List.of(new SliceFetching.Wanted(holder, block, data -> fetched.add(SliceReaders.bytesOf(data)))));
        return spark.serializerManager()
                .dataDeserializeStream(
                        block.block(), new ByteArrayInputStream(fetched.get(0)), ClassTag$.MODULE$.AnyRef())
                .toList()
                .head();
    }
}
