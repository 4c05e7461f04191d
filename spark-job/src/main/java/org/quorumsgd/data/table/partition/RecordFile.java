package org.quorumsgd.data.table.partition;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.MappedFile;

/**
 * A local copy of files of records of floats, one after another. Where their lengths vary, each is preceded by its number of floats.
 *
 * @param length the floats in each record, or {@link #VARYING}
 * @param positions where each record begins if their lengths vary
 */
record RecordFile(MappedFile records, int length, @Nullable MappedFile positions, int size) {
    static final int VARYING = 0;

    static RecordFile copyOf(List<? extends DataFile> files, int length) {
        try {
            MappedFile records = MappedFile.of(out -> {
                for (DataFile file : files) {
                    try (InputStream in = file.open()) {
                        in.transferTo(out);
                    }
                }
            });
            if (length == VARYING) {
                MappedFile positions = MappedFile.of(out -> writePositions(records, new DataOutputStream(out)));
                return new RecordFile(records, length, positions, Math.toIntExact(positions.length() / Long.BYTES));
            }
            long recordBytes = (long) length * Float.BYTES;
            if (records.length() % recordBytes != 0) {
                throw new IOException("records of " + recordBytes + " bytes in " + records.length());
            }
            return new RecordFile(records, length, null, Math.toIntExact(records.length() / recordBytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writePositions(MappedFile records, DataOutputStream out) throws IOException {
        for (long at = 0; at < records.length(); at += Integer.BYTES + (long) Float.BYTES * records.intAt(at)) {
            out.writeLong(Long.reverseBytes(at + Integer.BYTES));
        }
    }

    float[] read(int record) {
        long position =
                positions == null ? (long) record * length * Float.BYTES : positions.longAt((long) record * Long.BYTES);
        float[] values = new float[positions == null ? length : records.intAt(position - Integer.BYTES)];
        records.read(position, values);
        return values;
    }
}
