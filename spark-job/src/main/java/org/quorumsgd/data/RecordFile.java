package org.quorumsgd.data;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.data.io.DataFile;

/**
 * Records of one length, floats in little-endian order, in a file that is mapped into memory: the operating system holds what is read often,
 * the heap nothing.
 */
record RecordFile(int length, int recordsAMapping, List<FloatBuffer> mappings, int size) {
    private static final long LARGEST_MAPPING = 1L << 30;

    /** Copies the file to this machine's disk, where its name is gone at once: the space is freed with the last use. */
    static RecordFile copyOf(DataFile file, int length) {
        try {
            Path copy = Files.createTempFile("quorum-", ".rows");
            try {
                try (InputStream in = file.open()) {
                    Files.copy(in, copy, StandardCopyOption.REPLACE_EXISTING);
                }
                return map(copy, length);
            } finally {
                Files.delete(copy);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RecordFile map(Path file, int length) throws IOException {
        long recordBytes = (long) length * Float.BYTES;
        int recordsAMapping = Math.toIntExact(LARGEST_MAPPING / recordBytes);
        List<FloatBuffer> mappings = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long bytes = channel.size();
            if (bytes % recordBytes != 0) {
                throw new IOException("records of " + recordBytes + " bytes in " + bytes);
            }
            for (long begin = 0; begin < bytes; begin += recordsAMapping * recordBytes) {
                mappings.add(channel.map(
                                FileChannel.MapMode.READ_ONLY,
                                begin,
                                Math.min(bytes - begin, recordsAMapping * recordBytes))
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asFloatBuffer());
            }
            return new RecordFile(length, recordsAMapping, mappings, Math.toIntExact(bytes / recordBytes));
        }
    }

    /** Reads a whole record. */
    void read(int record, float[] target) {
        mappings.get(record / recordsAMapping).get(record % recordsAMapping * length, target, 0, length);
    }

    float read(int record, int position) {
        return mappings.get(record / recordsAMapping).get(record % recordsAMapping * length + position);
    }
}
