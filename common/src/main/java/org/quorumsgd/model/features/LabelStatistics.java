package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.List;

/**
 * Target encoding of one categorical column or of a pair. The first number is ln(1 + the training rows with the same values). The others say how
 * the labels of those rows differ from the labels of all. All are 0 for unknown values. Training rows get out-of-fold numbers instead.
 *
 * @param keys the known values in increasing order; see {@link #key}
 * @param values the column's numbers for each key
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares statistics
public record LabelStatistics(Column column, List<Integer> sources, long[] keys, float[] values) implements Derived {
    /** A key has one digit of this base for each source: 0 if it is missing, and otherwise 1 plus the index of its category. */
    public static final long BASE = 1 << 24;

    /** The key of a row with a category that has no index. */
    public static final long UNKNOWN = -1;

    public LabelStatistics {
        sources = List.copyOf(sources);
    }

    public LabelStatistics with(long[] otherKeys, float[] otherValues) {
        return new LabelStatistics(column, sources, otherKeys, otherValues);
    }

    /** Returns the key of the record that begins at {@code from}. */
    public long key(RecordLayout layout, float[] record, int from) {
        long key = 0;
        for (int i = 0; i < sources.size(); i++) {
            float index = record[layout.begin(sources.get(i), record, from)];
            if (index < 0) {
                return UNKNOWN;
            }
            key = key * BASE + (Float.isNaN(index) ? 0 : 1 + (int) index);
        }
        return key;
    }

    /** Writes the numbers of a key from a place on. */
    public void write(long key, float[] record, int at) {
        int found = Arrays.binarySearch(keys, key);
        for (int j = 0; j < column.numbers(); j++) {
            record[at + j] = found < 0 ? 0 : values[found * column.numbers() + j];
        }
    }
}
