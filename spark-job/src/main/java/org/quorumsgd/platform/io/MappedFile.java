package org.quorumsgd.platform.io;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A temporary file of little-endian values that is mapped into memory: the operating system holds what is read often, the heap nothing. */
public final class MappedFile {
    /** Mappings begin so many bytes apart. Each is half as long again, so that no record straddles two of them. */
    private static final int STRIDE_BITS = 30;

    private static final long STRIDE = 1L << STRIDE_BITS;

    private final ByteBuffer[] bytes;
    private final FloatBuffer[] floats;
    private final long length;

    /** Writes the content of a file. */
    public interface Content {
        void write(OutputStream out) throws IOException;
    }

    private MappedFile(FileChannel channel) throws IOException {
        length = channel.size();
        bytes = new ByteBuffer[(int) ((length + STRIDE - 1) / STRIDE)];
        floats = new FloatBuffer[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            long begin = i * STRIDE;
            bytes[i] = channel.map(FileChannel.MapMode.READ_ONLY, begin, Math.min(length - begin, STRIDE + STRIDE / 2))
                    .order(ByteOrder.LITTLE_ENDIAN);
            floats[i] = bytes[i].asFloatBuffer();
        }
    }

    /** Writes the file on this machine's disk. Its name is removed at once, so that its space is freed with the last use. */
    public static MappedFile of(Content content) throws IOException {
        Path file = Files.createTempFile("quorum-", ".rows");
        try {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 16)) {
                content.write(out);
            }
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                return new MappedFile(channel);
            }
        } finally {
            Files.delete(file);
        }
    }

    /** Returns the length in bytes. */
    public long length() {
        return length;
    }

    public int intAt(long position) {
        return bytes[(int) (position >> STRIDE_BITS)].getInt((int) (position & STRIDE - 1));
    }

    public long longAt(long position) {
        return bytes[(int) (position >> STRIDE_BITS)].getLong((int) (position & STRIDE - 1));
    }

    /** Fills the array with the bytes from a position on. */
    public void read(long position, byte[] target) {
        bytes[(int) (position >> STRIDE_BITS)].get((int) (position & STRIDE - 1), target);
    }

    /** Fills the array with the floats from a byte position on, which is a multiple of 4. */
    public void read(long position, float[] target) {
        floats[(int) (position >> STRIDE_BITS)].get((int) (position & STRIDE - 1) / Float.BYTES, target);
    }
}
