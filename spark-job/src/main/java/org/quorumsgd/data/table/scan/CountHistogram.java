package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.unsafe.types.UTF8String;

/** How many values of a column have each number of training rows. It decides how the column is learnt, before any value is collected. */
public final class CountHistogram implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The values and the bytes of their texts, by their rows. */
    private final LongSums byRows = new LongSums(2);

    /** Keeps the values with more than {@code rows} rows, and a share of those with exactly so many. */
    record Cut(long rows, double share) implements Serializable {
        static final Cut NONE = new Cut(0, 0);

        /** Ties are drawn by the text alone, so that another night keeps much the same values. */
        boolean keeps(UTF8String text, long itsRows) {
            return itsRows > rows || (itsRows == rows && Integer.toUnsignedLong(text.hashCode()) < share * 0x1p32);
        }
    }

    public static CountHistogram of(Map<String, Long> counts) {
        CountHistogram histogram = new CountHistogram();
        counts.forEach((text, rows) -> histogram.add(rows, text.length()));
        return histogram;
    }

    void add(long rows, int textBytes) {
        byRows.add(rows, new long[] {1, textBytes}, 0);
    }

    CountHistogram plus(CountHistogram other) {
        byRows.plus(other.byRows);
        return this;
    }

    long valuesFrom(long fewestRows) {
        return from(fewestRows).mapToLong(entry -> byRows.sum(entry, 0)).sum();
    }

    public long rowsFrom(long fewestRows) {
        return from(fewestRows)
                .mapToLong(entry -> byRows.key(entry) * byRows.sum(entry, 0))
                .sum();
    }

    double meanTextBytes() {
        return (double) from(0).mapToLong(entry -> byRows.sum(entry, 1)).sum() / Math.max(1, valuesFrom(0));
    }

    /** Returns the cut that keeps about so many of the most frequent values. */
    Cut cut(long values) {
        long[] counts = from(0).mapToLong(byRows::key).sorted().toArray();
        long left = values;
        for (int i = counts.length - 1; i >= 0; i--) {
            long tied = byRows.sum(byRows.find(counts[i]), 0);
            if (tied > left) {
                return new Cut(counts[i], (double) left / tied);
            }
            left -= tied;
        }
        return Cut.NONE;
    }

    private IntStream from(long fewestRows) {
        return IntStream.range(0, byRows.size()).filter(entry -> byRows.key(entry) >= fewestRows);
    }
}
