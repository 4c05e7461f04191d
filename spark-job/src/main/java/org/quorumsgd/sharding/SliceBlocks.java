package org.quorumsgd.sharding;

import io.netty.buffer.ByteBuf;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.network.buffer.NettyManagedBuffer;
import org.apache.spark.network.shuffle.BlockFetchingListener;
import org.apache.spark.network.util.JavaUtils;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.BlockManagerId;
import org.apache.spark.storage.BlockSavedOnDecommissionedBlockManagerException;
import org.apache.spark.storage.RDDBlockId;
import org.apache.spark.storage.StorageLevel;
import org.apache.spark.util.io.ChunkedByteBuffer;
import org.apache.spark.util.io.ChunkedByteBufferFileRegion;
import org.apache.spark.util.io.ChunkedByteBufferInputStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.compat.SparkLine;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.disk.FileRange;
import org.quorumsgd.disk.FileVector;
import org.quorumsgd.disk.TemporaryFile;
import org.quorumsgd.engine.Cancellation;
import org.quorumsgd.vector.Slices;

/**
 * Slices as blocks of Spark's block manager: bare floats, on the heap as far as there is {@link SliceRoom}, otherwise in its local
 * directories or in {@link SliceFiles}. They are fetched from their holder by Spark's own transport, without a question to the driver.
 */
final class SliceBlocks {
    /** Of a read, small enough for the processor's cache. */
    private static final int CHUNK_BYTES = 1 << 16;

    private static final int PER_REQUEST = 4;

    private static final ThreadLocal<ByteBuffer> OUTGOING =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(Slices.LENGTH * Float.BYTES));

    private static final ThreadLocal<ByteBuffer> FROM_FILE =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(CHUNK_BYTES));
    private static final ThreadLocal<ByteBuffer> FROM_STREAM =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(CHUNK_BYTES));

    /** A block manager. */
    record Holder(String executor, String host, int port) implements Serializable {
        static Holder here() {
            BlockManagerId id = blocks().blockManagerId();
            return new Holder(id.executorId(), id.host(), id.port());
        }
    }

    /** Takes the bytes of a block. */
    interface Reader {
        void read(ManagedBuffer data) throws IOException;
    }

    record Wanted(Holder holder, SliceId block, Reader into) {}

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

    /**
     * Reads blocks, a few at a time: those under way lie outside the heap.
     *
     * @throws ShardsLostException if one is not to be had
     */
    static void readInTurn(List<Wanted> slices) {
        Runnable earlier = () -> {};
        for (int begin = 0; begin < slices.size(); begin += PER_REQUEST) {
            Runnable next = request(slices.subList(begin, Math.min(slices.size(), begin + PER_REQUEST)));
            earlier.run();
            earlier = next;
        }
        earlier.run();
    }

    /** @throws ShardsLostException where one is not to be had */
    static void read(List<Wanted> slices) {
        request(slices).run();
    }

    /** Asks other JVMs for their blocks, and returns the rest of {@link #read}. */
    static Runnable request(List<Wanted> slices) {
        Map<Holder, List<Wanted>> byHolder =
                slices.stream().collect(Collectors.groupingBy(Wanted::holder, HashMap::new, Collectors.toList()));
        List<Wanted> own = Objects.requireNonNullElse(byHolder.remove(Holder.here()), List.of());
        List<Fetch> fetches = byHolder.values().stream().map(Fetch::new).toList();
        fetches.forEach(Fetch::begin);
        return () -> {
            own.forEach(SliceBlocks::readHere);
            fetches.forEach(Fetch::await);
        };
    }

    private static void readHere(Wanted slice) {
        try {
            ManagedBuffer data = SliceFiles.here()
                    .open(slice.block)
                    .orElseGet(() -> blocks().getLocalBlockData(slice.block.block()));
            try {
                slice.into.read(data);
            } finally {
                data.release();
            }
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            throw lost(slice.holder, e);
        }
    }

    /** The values where they lie, until the block is released; null unless that is this heap. */
    static @Nullable FloatBuffer onThisHeap(ManagedBuffer data) throws IOException {

        try (InputStream in = data.createInputStream()) {
            return data.size() > 1 && in instanceof ChunkedByteBufferInputStream ? floats(data.nioByteBuffer()) : null;
        }
    }

    /** @param into has room for exactly the block's values */
    static Reader floats(FloatBuffer into) {
        return data -> {
            if (data instanceof FileRange range) {
                range.read(0, into);
                return;
            }
            if (data.size() > 1 && data instanceof NettyManagedBuffer) {
                received((ByteBuf) data.convertToNetty(), into.slice());
                return;
            }
            try (InputStream in = data.createInputStream()) {
                if (data.size() == 1) {
                    int begin = into.arrayOffset() + into.position();
                    Arrays.fill(into.array(), begin, begin + into.remaining(), 0);
                } else if (in instanceof ChunkedByteBufferInputStream) { // on this heap
                    into.put(floats(data.nioByteBuffer()));
                } else {
                    ByteBuffer chunk = (in instanceof FileInputStream ? FROM_FILE : FROM_STREAM).get();
                    while (into.hasRemaining()) {
                        fill(chunk.clear().limit(Math.min(CHUNK_BYTES, into.remaining() * Float.BYTES)), in);
                        into.put(floats(chunk.rewind()));
                    }
                }
            }
        };
    }

    /** Returns a reader that writes a block as one slice of a file. */
    static Reader into(FileVector file, int slice) {
        return data -> {
            if (data instanceof FileRange range) {
                range.copyTo(file, slice * Slices.LENGTH);
                return;
            }
            if (data.size() > 1 && data instanceof NettyManagedBuffer) {
                ByteBuf bytes = (ByteBuf) data.convertToNetty();
                try {
                    file.writeBytes(slice * Slices.LENGTH, bytes.nioBuffers());
                } finally {
                    bytes.release();
                }
                return;
            }
            float[] values = SpareArrays.FLOATS.take(Slices.length(file.length(), slice));
            floats(FloatBuffer.wrap(values)).read(data);
            file.write(slice * Slices.LENGTH, FloatBuffer.wrap(values));
            SpareArrays.FLOATS.giveBack(values);
        };
    }

    /** From the pieces in which the bytes came, which may end within a value; releases them. */
    private static void received(ByteBuf bytes, FloatBuffer into) {
        try {
            int at = 0;
            for (ByteBuffer piece : bytes.nioBuffers()) {
                int value = at / Float.BYTES;
                int rest = Math.min(piece.remaining(), Math.floorMod(-at, Float.BYTES));
                if (rest > 0) {
                    into.put(value++, bytes.getFloatLE(bytes.readerIndex() + at - at % Float.BYTES));
                }
                at += piece.remaining();
                FloatBuffer whole = floats(piece.position(piece.position() + rest));
                into.put(value, whole, 0, whole.remaining());
            }
        } finally {
            bytes.release();
        }
    }

    /** @param into has room for exactly the block's bytes */
    static Reader bytes(byte[] into) {
        return data -> {
            try (DataInputStream in = new DataInputStream(data.createInputStream())) {
                in.readFully(into);
            }
        };
    }

    static byte[] bytesOf(ManagedBuffer data) throws IOException {
        byte[] bytes = new byte[(int) data.size()];
        bytes(bytes).read(data);
        return bytes;
    }

    private static FloatBuffer floats(ByteBuffer bytes) {
        return bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
    }

    /** A file's channel reads with one copy less than its stream. */
    private static void fill(ByteBuffer chunk, InputStream in) throws IOException {
        if (in instanceof FileInputStream file) {
            JavaUtils.readFully(file.getChannel(), chunk);
        } else {
            new DataInputStream(in).readFully(chunk.array(), 0, chunk.limit());
        }
    }

    private static RuntimeException lost(Holder holder, @Nullable Throwable cause) {
        if (cause instanceof InvalidInputException fullDisk) {
            return fullDisk;
        }
        return new ShardsLostException("The slices of executor " + holder.executor + " on " + holder.host
                + " are lost (" + String.valueOf(cause).lines().findFirst().orElse("") + ")");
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
            return new ChunkedByteBufferFileRegion(this, 4 * CHUNK_BYTES);
        }

        @Override
        public void dispose() {
            byte[] spare = bytes.getAndSet(null);
            if (spare != null) {
                SpareArrays.BYTES.giveBack(spare);
            }
        }
    }

    /** From one holder; each block goes to its place as it comes. */
    private static final class Fetch implements BlockFetchingListener {
        private final Holder holder;
        private final Map<String, Reader> missing = new ConcurrentHashMap<>();
        private final CompletableFuture<Holder> done = new CompletableFuture<>();

        Fetch(List<Wanted> slices) {
            this.holder = slices.get(0).holder;
            slices.forEach(slice -> missing.put(slice.block.block().name(), slice.into));
        }

        void begin() {
            blocks().blockTransferService()
                    .fetchBlocks(
                            holder.host,
                            holder.port,
                            holder.executor,
                            missing.keySet().toArray(String[]::new),
                            this,
                            null);
        }

        @Override
        public void onBlockFetchSuccess(String block, ManagedBuffer data) {
            try {
                Objects.requireNonNull(missing.get(block), block).read(data);
                missing.remove(block);
                if (missing.isEmpty()) {
                    done.complete(holder);
                }
            } catch (IOException | RuntimeException e) {
                onBlockFetchFailure(block, e);
            }
        }

        @Override
        public void onBlockFetchFailure(String block, Throwable cause) {
            done.completeExceptionally(cause);
        }

        void await() {
            try {
                done.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException("The task was cancelled");
            } catch (ExecutionException e) {
                throw lost(holder, e.getCause());
            }
        }
    }
}
