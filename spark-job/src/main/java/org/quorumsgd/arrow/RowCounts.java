package org.quorumsgd.arrow;

import java.io.Serializable;
import java.util.Arrays;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;

/** What one pass over keyed rows finds: their numbers and size, a checksum, and the training rows with the smallest hashes. */
final class RowCounts implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int SAMPLE = 16;

    final long[] rows = new long[KeyedRows.SPLITS];
    final TreeMap<Long, byte[]> sample = new TreeMap<>();

    final ArrayShapes shapes;
    long bytes;
    long checksum;

    RowCounts(ArrayShapes shapes) {
        this.shapes = shapes;
    }

    RowCounts add(InternalRow keyed) {
        int split = keyed.getInt(KeyedRows.SPLIT);
        byte[] values = keyed.getBinary(KeyedRows.VALUES);
        rows[split]++;

        bytes += values.length;
        shapes.add(values);
        checksum += KeyedRows.checksum(keyed);
        if (split == KeyedRows.TRAINING) {
            offer(keyed.getLong(KeyedRows.HASH), values);
        }
        return this;
    }

    RowCounts plus(RowCounts other) {
        Arrays.setAll(rows, split -> rows[split] + other.rows[split]);
        bytes += other.bytes;
        shapes.add(other.shapes);
        checksum += other.checksum;
        other.sample.forEach(this::offer);

        return this;
    }

    private void offer(long hash, byte[] values) {
        sample.put(hash, values);
        if (sample.size() > SAMPLE) {
            sample.pollLastEntry();
        }
    }
}
