package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructType;

/**
 * The rows with the most bytes, and those with the longest value of each column, to which a minibatch may be padded. Their hashes break
 * ties, so neither depends on the order of the rows.
 */
final class LargestRows implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int ROWS = 16;
    /** A minibatch of 8 then still has room for the rows with the most bytes. */
    private static final int COLUMNS = 4;

    private final int fields;
    /** The columns whose values differ in size. */
    private final int[] columns;

    private final long[] longestRanks;
    private final byte[][] longest;
    private final TreeMap<Long, byte[]> byRank = new TreeMap<>();

    LargestRows(StructType schema) {
        fields = schema.size();
        columns = IntStream.range(0, fields)
                .filter(column -> !UnsafeRow.isFixedLength(schema.fields()[column].dataType()))
                .toArray();
        longestRanks = new long[columns.length];
        longest = new byte[columns.length][];
        Arrays.fill(longest, new byte[0]);
    }

    /** Takes in a row with the bytes of {@link KeyedRows#VALUES}. */
    void add(long hash, byte[] values) {
        UnsafeRow row = new UnsafeRow(fields);
        row.pointTo(values, values.length);
        offer(rank(values.length, hash), values);
        for (int i = 0; i < columns.length; i++) {
            // The lower half of such a field is the size of its value.
            offerLongest(i, rank(row.isNullAt(columns[i]) ? 0 : (int) row.getLong(columns[i]), hash), values);
        }
    }

    void add(LargestRows other) {
        other.byRank.forEach(this::offer);
        for (int i = 0; i < columns.length; i++) {
            offerLongest(i, other.longestRanks[i], other.longest[i]);
        }
    }

    private static long rank(int bytes, long hash) {
        return (long) bytes << Integer.SIZE | hash >>> Integer.SIZE;
    }

    private void offer(long rank, byte[] values) {
        if (byRank.size() < ROWS || rank > byRank.firstKey()) {
            byRank.put(rank, values);
        }
        if (byRank.size() > ROWS) {
            byRank.pollFirstEntry();
        }
    }

    private void offerLongest(int index, long rank, byte[] values) {
        if (rank > longestRanks[index]) {
            longestRanks[index] = rank;
            longest[index] = values;
        }
    }

    /** Returns each row once: first those with the longest values, and then the others by their size. */
    Stream<byte[]> rows() {
        Stream<byte[]> ofColumns = IntStream.range(0, columns.length)
                .boxed()
                .sorted(Comparator.comparingLong(index -> -longestRanks[index]))
                .limit(COLUMNS)
                .map(index -> longest[index]);
        return Stream.concat(ofColumns, byRank.descendingMap().values().stream())
                .map(ByteBuffer::wrap)
                .distinct()
                .map(ByteBuffer::array);
    }
}
