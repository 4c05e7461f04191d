package org.quorumsgd.model.learning;

import java.util.Arrays;
import java.util.stream.IntStream;

/** Lists of rows: strictly ascending and within the source. */
public final class RowOrder {
    private RowOrder() {}

    public static void check(int[] rows, int size) {
        int previous = -1;
        for (int row : rows) {
            if (row <= previous || row >= size) {
                throw new IllegalArgumentException("Invalid row: " + row + " after " + previous
                        + " (expected strictly ascending rows from 0 to " + (size - 1) + ")");
            }
            previous = row;
        }
    }

    public static int[] natural(int size) {
        return IntStream.range(0, size).toArray();
    }

    /** Returns a sorted copy. */
    public static int[] ascending(int[] rows) {
        int[] sorted = rows.clone();
        Arrays.sort(sorted);
        return sorted;
    }
}
