package org.quorumsgd.platform.disk;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;

/**
 * A vector in a {@link TemporaryFile}, as little-endian floats. It is filled once and then only read. It counts its users: each of them closes it
 * once, and after the last one its file serves another vector.
 */
public final class FileVector implements StoredVector, AutoCloseable {
    /** Few enough for the processor's cache. */
    private static final int CHUNK_FLOATS = 1 << 16;

    private static final ThreadLocal<ByteBuffer> CHUNK = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(CHUNK_FLOATS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN));

    private final TemporaryFile file;
    private final int length;
    private int users = 1;

    /** A vector that gets into a file faster than slice by slice. */
    public interface Source {
        /** Returns its values in this JVM. The caller closes them. */
        FileVector inFile();
    }

    private FileVector(int length) {
        this.file = SpareFiles.take(length);
        this.length = length;
    }

    /** Returns a vector that the caller has to fill. */
    public static FileVector unfilled(int length) {
        return new FileVector(length);
    }

    /** Returns a vector that some work has filled. Its file is given back if the work fails. */
    public static FileVector filled(int length, Consumer<FileVector> fill) {
        try (FileVector vector = new FileVector(length)) {
            fill.accept(vector);
            return vector.retain();
        }
    }

    /** Returns the values of any vector in a file, without a copy if they are in one already. The caller closes the result. */
    public static FileVector of(Vector vector) {
        if (vector instanceof FileVector here) {
            return here.retain();
        }
        if (vector instanceof Source source) {
            return source.inFile();
        }
        return copyOf(vector);
    }

    /** Returns the values of any vector in a new file, which the caller may overwrite and closes. */
    public static FileVector copyOf(Vector vector) {
        return filled(vector.length(), copy -> {
            for (int slice = 0; slice < Slices.count(copy.length); slice++) {
                copy.write(slice * Slices.LENGTH, FloatBuffer.wrap(Slices.of(vector, slice)));
            }
        });
    }

    /** Adds a user. */
    public synchronized FileVector retain() {
        if (users <= 0) {
            throw new IllegalStateException("The vector has been closed");
        }
        users++;
        return this;
    }

    @Override
    public synchronized void close() {
        if (--users == 0) {
            SpareFiles.giveBack(length, file);
        }
    }

    /** Returns where a worker finds the file. */
    public Path path() {
        return file.path();
    }

    TemporaryFile file() {
        return file;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public float[] slice(int slice) {
        float[] values = SliceArrays.take(Slices.length(length, slice));
        read(slice * Slices.LENGTH, FloatBuffer.wrap(values));
        return values;
    }

    /** Fills a buffer with the values from a coordinate on. */
    public void read(int begin, FloatBuffer into) {
        try (FileVector open = retain()) {
            for (long at = begin; into.hasRemaining(); at += CHUNK_FLOATS) {
                ByteBuffer chunk = chunkFor(into.remaining());
                open.file.read(at * Float.BYTES, chunk);
                into.put(chunk.flip().asFloatBuffer());
            }
        }
    }

    /** Writes values from a coordinate on. */
    public void write(int begin, FloatBuffer from) {
        for (long at = begin; from.hasRemaining(); at += CHUNK_FLOATS) {
            ByteBuffer chunk = chunkFor(from.remaining());
            int count = chunk.limit() / Float.BYTES;
            chunk.asFloatBuffer().put(0, from, from.position(), count);
            from.position(from.position() + count);
            writeBytes((int) at, chunk);
        }
    }

    /** Writes values from a coordinate on, in pieces that may end within a value. */
    public void writeBytes(int begin, ByteBuffer... pieces) {
        try (FileVector open = retain()) {
            long offset = (long) begin * Float.BYTES;
            for (ByteBuffer piece : pieces) {
                int bytes = piece.remaining();
                open.file.write(offset, piece);
                offset += bytes;
            }
        }
    }

    /** Copies some values into another vector. The caller keeps this one open. */
    void copyTo(int begin, int count, FileVector other, int otherBegin) {
        for (int done = 0; done < count; done += CHUNK_FLOATS) {
            ByteBuffer chunk = chunkFor(count - done);
            file.read((long) (begin + done) * Float.BYTES, chunk);
            other.writeBytes(otherBegin + done, chunk.flip());
        }
    }

    private static ByteBuffer chunkFor(int values) {
        return CHUNK.get().clear().limit(Math.min(CHUNK_FLOATS, values) * Float.BYTES);
    }
}
