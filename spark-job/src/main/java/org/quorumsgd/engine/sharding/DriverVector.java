package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.lang.ref.Cleaner;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkContext$;
import org.apache.spark.storage.BlockManager;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * A vector on the driver's disk, such as a model's initial or trained values. It lasts as long as it is reachable, even beyond its Spark context.
 * A closure or a broadcast carries only its address, and executors fetch its slices through a {@link Relay}.
 */
public final class DriverVector implements StoredVector, FileVector.Source, Serializable {
    private static final long serialVersionUID = 1;
    private static final Cleaner CLEANER = Cleaner.create();

    private static final int COLLECTED_LENGTH = 1 << 26;

    private final transient FileVector file;
    private transient @Nullable Served served;

    private record Served(SparkContext context, Vector address) {}

    private DriverVector(FileVector file) {
        this.file = file;
        CLEANER.register(this, file::close);
        if (file.length() >= COLLECTED_LENGTH) {
            System.gc(); // The owners of earlier fits' files are too small to cause a collection.
        }
    }

    /** Keeps the values of any vector. Those of a single slice stay on the heap and travel by value. */
    public static Vector of(Vector vector) {
        return vector.length() <= Slices.LENGTH
                ? VectorStore.HEAP.hold(vector)
                : new DriverVector(FileVector.of(vector));
    }

    /**
     * Returns what a task can answer in place of a vector, for {@link #of}.
     *
     * @param group a new one, which the driver gives to {@link SliceId#free} afterwards
     */
    public static Vector offer(int group, Vector vector) {
        if (vector.length() <= Slices.LENGTH) {
            return VectorStore.HEAP.hold(vector);
        }
        return SliceRoom.FILES.during(() -> ShardedVector.leave(group, 0, vector));
    }

    @Override
    public int length() {
        return file.length();
    }

    @Override
    public synchronized float[] slice(int slice) {
        return file.slice(slice);
    }

    @Override
    public synchronized FileVector inFile() {
        return file.retain();
    }

    private synchronized Object writeReplace() {
        SparkContext context = SparkContext$.MODULE$.getActive().get();
        if (served == null || !served.context.equals(context)) {
            int group = context.newRddId();
            BlockManager blocks = context.env().blockManager();
            Relays.open(context);
            served = new Served(
                    context,
                    SliceRoom.FILES
                            .during(() -> ShardedVector.leave(group, 0, file))
                            .relayed());
            CLEANER.register(
                    this,
                    () -> blocks.removeBroadcast(new SliceId(group, 0).block().broadcastId(), false));
        }
        return served.address;
    }
}
