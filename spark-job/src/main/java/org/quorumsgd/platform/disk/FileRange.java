package org.quorumsgd.platform.disk;

import io.netty.channel.DefaultFileRegion;
import io.netty.handler.stream.ChunkedStream;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.network.buffer.ManagedBuffer;

/** Some coordinates of a {@link FileVector} as a buffer of Spark's transport. It keeps the vector open until it is released. */
public final class FileRange extends ManagedBuffer {
    private final FileVector vector;
    private final int begin;
    private final int length;
    private final AtomicInteger users = new AtomicInteger(1);

    public FileRange(FileVector vector, int begin, int length) {
        this.vector = vector.retain();
        this.begin = begin;
        this.length = length;
    }

    /** Fills a buffer with these values, from the one at an index on. */
    public void read(int first, FloatBuffer into) {
        vector.read(begin + first, into);
    }

    /** Writes these values into another vector, from a coordinate on. */
    public void copyTo(FileVector other, int otherBegin) {
        vector.copyTo(begin, length, other, otherBegin);
    }

    private long offset() {
        return (long) begin * Float.BYTES;
    }

    @Override
    public long size() {
        return (long) length * Float.BYTES;
    }

    @Override
    public ByteBuffer nioByteBuffer() {
        return ByteBuffer.wrap(bytes());
    }

    @Override
    public InputStream createInputStream() {
        return new ByteArrayInputStream(bytes());
    }

    private byte[] bytes() {
        byte[] bytes = new byte[length * Float.BYTES];
        vector.file().read(offset(), ByteBuffer.wrap(bytes));
        return bytes;
    }

    @Override
    public Object convertToNetty() {
        return new DefaultFileRegion(vector.file().forTransport(), offset(), size()) {
            @Override
            protected void deallocate() {
                // The channel belongs to the file.
            }
        };
    }

    /** Spark 4 calls this on a connection with TLS. */
    @SuppressWarnings("MissingOverride") // Spark 3.5 has no such method
    public Object convertToNettyForSsl() {
        return new ChunkedStream(createInputStream());
    }

    @Override
    public FileRange retain() {
        users.incrementAndGet();
        return this;
    }

    @Override
    public FileRange release() {
        if (users.decrementAndGet() == 0) {
            vector.close();
        }
        return this;
    }
}
