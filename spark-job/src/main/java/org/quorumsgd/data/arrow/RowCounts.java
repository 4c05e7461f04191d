package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.Arrays;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.split.PositionSketch;

/** What one pass over keyed rows finds: their numbers and size, a checksum, the training rows with the smallest hashes, and the largest. */
final class RowCounts implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int SAMPLE = 16;

    final long[] rows = new long[KeyedRows.SPLITS];
    final TreeMap<Long, byte[]> sample = new TreeMap<>();

    final PositionSketch positions = new PositionSketch();
    final LargestRows largest;
    final ArrayShapes shapes;
    long bytes;
    long checksum;

    RowCounts(StructType schema) {
        this.largest = new LargestRows(schema);
        this.shapes = new ArrayShapes(schema);
    }

    void add(InternalRow keyed) {
        int split = keyed.getInt(KeyedRows.SPLIT);
        byte[] values = keyed.getBinary(KeyedRows.VALUES);
        rows[split]++;

        bytes += values.length;
        shapes.add(values);
        positions.add(keyed, KeyedRows.POSITION);
        checksum += KeyedRows.checksum(keyed);
        if (split == KeyedRows.TRAINING) {
            offer(keyed.getLong(KeyedRows.HASH), values);
            largest.add(keyed.getLong(KeyedRows.HASH), values);
        }
    }

    RowCounts plus(RowCounts other) {
        Arrays.setAll(rows, split -> rows[split] + other.rows[split]);
        bytes += other.bytes;
        shapes.add(other.shapes);
        positions.add(other.positions);
        checksum += other.checksum;
        other.sample.forEach(this::offer);
        largest.add(other.largest);
        return this;
    }

    private void offer(long hash, byte[] values) {
        if (sample.size() < SAMPLE || hash < sample.lastKey()) {
            sample.put(hash, values);
        }
        if (sample.size() > SAMPLE) {
            sample.pollLastEntry();
        }
    }
}
