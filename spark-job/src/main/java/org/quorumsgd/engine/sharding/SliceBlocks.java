package org.quorumsgd.engine.sharding;

import java.io.IOException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.BlockManagerId;
import org.apache.spark.storage.BlockSavedOnDecommissionedBlockManagerException;
import org.apache.spark.storage.RDDBlockId;
import org.apache.spark.storage.StorageLevel;
import org.apache.spark.util.io.ChunkedByteBuffer;
import org.apache.spark.util.io.ChunkedByteBufferFileRegion;
import org.quorumsgd.engine.Cancellation;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.platform.disk.TemporaryFile;
import org.quorumsgd.vector.Slices;

/**
 * Slices as blocks of Spark's block manager: bare floats, on the heap as far as there is {@link SliceRoom}, otherwise in its local
 * directories or in {@link SliceFiles}. This is the store of one JVM, and {@link SliceFetching} reads those of all.
 */
final class SliceBlocks {
    private static final int SOCKET_WRITE_BYTES = 1 << 18;

    private static final ThreadLocal<ByteBuffer> OUTGOING =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(Slices.LENGTH * Float.BYTES));

    /** A block manager. */
    record Holder(String executor, String host, int port) implements Serializable {
        static Holder here() {
            BlockManagerId id = blocks().blockManagerId();
            return new Holder(id.executorId(), id.host(), id.port());
        }
    }

    private SliceBlocks() {}

    /** Zeros, as the velocities of plain SGD, are one byte. */
    static void write(SliceId block, FloatBuffer values) {
        if (SliceRoom.isInFiles()) {
            SliceFiles.here().write(block, values);
            return;
        }
        if (isZero(values)) {
            write(block, new byte[1]);
            return;
        }
        int length = values.remaining() * Float.BYTES;
        if (SliceRoom.holds(length)) {
            byte[] bytes = SpareArrays.BYTES.take(length);
            floats(ByteBuffer.wrap(bytes)).put(values);
            put(block, new Lent(bytes), StorageLevel.MEMORY_AND_DISK_SER());
        } else {
            ByteBuffer bytes = OUTGOING.get().clear().limit(length);
            floats(bytes).put(values);
            writeToDisk(block, bytes);
        }
    }

    static void writeToDisk(SliceId block, ByteBuffer bytes) {
        try {
            put(block, new ChunkedByteBuffer(bytes), StorageLevel.DISK_ONLY());
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            if (e instanceof IOException && !Thread.currentThread().isInterrupted()) {
                throw TemporaryFile.unwritable(e);
            }
            throw e;
        }
    }

    private static boolean isZero(FloatBuffer values) {
        for (int j = values.position(); j < values.limit(); j++) {
            if (Float.floatToRawIntBits(values.get(j)) != 0) {
                return false;
            }
        }
        return true;
    }

    /** @param bytes are the block's from now on */
    static void write(SliceId block, byte[] bytes) {
        StorageLevel level =
                SliceRoom.holds(bytes.length) ? StorageLevel.MEMORY_AND_DISK_SER() : StorageLevel.DISK_ONLY();
        put(block, new ChunkedByteBuffer(ByteBuffer.wrap(bytes)), level);
    }

    private static void put(SliceId block, ChunkedByteBuffer bytes, StorageLevel level) {
        endIfCancelled();
        SparkLine.putUnknown(blocks(), block.block(), bytes, level);
    }

    /** Nobody would free what a cancelled task leaves after its run. */
    static void endIfCancelled() {
        TaskContext task = TaskContext.get();
        if (task != null
                && (!Cancellation.isOutlastedBy(task) || Thread.currentThread().isInterrupted())) {
            task.killTaskIfInterrupted();
        }
    }

    /** Returns a block of this JVM, which the caller releases. */
    static ManagedBuffer open(SliceId block) {
        return SliceFiles.here().open(block).orElseGet(() -> blocks().getLocalBlockData(block.block()));
    }

    /** Of this JVM. */
    static void remove(SliceId block) {
        if (!SliceFiles.here().remove(block)) {
            blocks().removeBlock(block.block(), false);
        }
    }

    /** The driver knows of no slice, and dynamic allocation would take their holder for idle: this leaves one block that it is told of. */
    static synchronized void markHolder(int group) {
        RDDBlockId mark = new RDDBlockId(group, 0);
        if (blocks().getStatus(mark).isEmpty()) {
            try {
                SparkLine.putKnown(blocks(), mark, new ChunkedByteBuffer(ByteBuffer.allocate(1)));
            } catch (Exception e) { // Spark's exceptions are checked but not declared
                if (!(e instanceof BlockSavedOnDecommissionedBlockManagerException)) {
                    throw e;
                }
            }
        }
    }

    static FloatBuffer floats(ByteBuffer bytes) {
        return bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
    }

    private static BlockManager blocks() {
        return SparkEnv.get().blockManager();
    }

    /** Spark disposes of a block's bytes when it has left the memory and nobody reads it. */
    private static final class Lent extends ChunkedByteBuffer {
        private static final long serialVersionUID = 1L;

        private final AtomicReference<byte[]> bytes;

        Lent(byte[] bytes) {
            super(ByteBuffer.wrap(bytes));
            this.bytes = new AtomicReference<>(bytes);
        }

        /** Java copies all that it offers a socket off the heap, however little that takes. */
        @Override
        public ChunkedByteBufferFileRegion toNetty() {
            return new ChunkedByteBufferFileRegion(this, SOCKET_WRITE_BYTES);
        }

        @Override
        public void dispose() {
            byte[] spare = bytes.getAndSet(null);
            if (spare != null) {
                SpareArrays.BYTES.giveBack(spare);
            }
        }
    }
}
