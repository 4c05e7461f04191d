package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * A number that is learnt as a category, such as a department number. The column's categories are the {@link #key keys} in decimal.
 *
 * @param keys in increasing order
 * @param indices the index of each key's category
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares codes
public record Code(Column column, int source, int element, long[] keys, int[] indices) implements Derived {
    /** The key of a fraction is this offset plus the millionths of its float, so that it is the same for a float and a double. */
    public static final long FRACTIONS = -7_777_777_777_777_777_777L;

    public static final double MILLION = 1e6;

    /** The largest double that a long holds. */
    public static final double LARGEST = Math.nextDown(0x1p63);

    public static Code of(Column column, int source, int element) {
        long[] unsorted =
                column.categories().stream().mapToLong(Long::parseLong).toArray();
        long[] keys = LongStream.of(unsorted).sorted().toArray();
        int[] indices = new int[keys.length];
        for (int index = 0; index < indices.length; index++) {
            indices[Arrays.binarySearch(keys, unsorted[index])] = index;
        }
        return new Code(column, source, element, keys, indices);
    }

    /** Returns what identifies a finite number. A whole number is its own key. */
    public static long key(double x) {
        return x == Math.rint(x) ? whole(x) : FRACTIONS + whole(Math.rint((float) x * MILLION));
    }

    private static long whole(double x) {
        return (long) Math.max(-LARGEST, Math.min(LARGEST, x));
    }

    /** Returns whether a key is that of a fraction below a billion. */
    public static boolean isFraction(long key) {
        return Math.abs((double) key - (double) FRACTIONS) < 1e9 * MILLION;
    }

    /** Returns whether some code is an integer that a double cannot hold. */
    public boolean exceedsDoubles() {
        return LongStream.of(keys).anyMatch(key -> !isFraction(key) && key((double) key) != key);
    }

    @Override
    public List<Integer> sources() {
        return List.of(source);
    }

    float of(ExactNumbers row) {
        if (!Double.isFinite(row.number(source, element))) {
            return Float.NaN;
        }
        int found = Arrays.binarySearch(keys, row.key(source, element));
        return found < 0 ? Column.UNSEEN : indices[found];
    }
}
