package org.quorumsgd.engine.sharding;

import io.netty.buffer.ByteBuf;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.util.Arrays;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.network.buffer.NettyManagedBuffer;
import org.apache.spark.network.util.JavaUtils;
import org.apache.spark.util.io.ChunkedByteBufferInputStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.disk.FileRange;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.Slices;

/** Takes the bytes of a block to their place with as few copies as possible, whether they lie on this heap, in a file or come from the network. */
final class SliceReaders {
    /** Of a read, small enough for the processor's cache. */
    private static final int CHUNK_BYTES = 1 << 16;

    private static final ThreadLocal<ByteBuffer> FROM_FILE =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(CHUNK_BYTES));
    private static final ThreadLocal<ByteBuffer> FROM_STREAM =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(CHUNK_BYTES));

    /** Takes the bytes of a block. */
    interface Reader {
        void read(ManagedBuffer data) throws IOException;
    }

    private SliceReaders() {}

    /** The values where they lie, until the block is released; null unless that is this heap. */
    static @Nullable FloatBuffer onThisHeap(ManagedBuffer data) throws IOException {
        try (InputStream in = data.createInputStream()) {
            return data.size() > 1 && in instanceof ChunkedByteBufferInputStream
                    ? SliceBlocks.floats(data.nioByteBuffer())
                    : null;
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
                    into.put(SliceBlocks.floats(data.nioByteBuffer()));
                } else {
                    ByteBuffer chunk = (in instanceof FileInputStream ? FROM_FILE : FROM_STREAM).get();
                    while (into.hasRemaining()) {
                        fill(chunk.clear().limit(Math.min(CHUNK_BYTES, into.remaining() * Float.BYTES)), in);
                        into.put(SliceBlocks.floats(chunk.rewind()));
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
                FloatBuffer whole = SliceBlocks.floats(piece.position(piece.position() + rest));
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

    /** A file's channel reads with one copy less than its stream. */
    private static void fill(ByteBuffer chunk, InputStream in) throws IOException {
        if (in instanceof FileInputStream file) {
            JavaUtils.readFully(file.getChannel(), chunk);
        } else {
            new DataInputStream(in).readFully(chunk.array(), 0, chunk.limit());
        }
    }
}
