package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.Arrays;
import java.util.stream.IntStream;

/** How often each of some keys occurs. They are sorted, and the counts stop at the largest int. */
final class IdCounts implements Serializable {
    static final IdCounts NONE = new IdCounts(new long[0], new int[0]);

    private static final long serialVersionUID = 1L;

    private final long[] keys;
    private final int[] counts;

    private IdCounts(long[] keys, int[] counts) {
        this.keys = keys;
        this.counts = counts;
    }

    /** Counts the first keys of an array, which it overwrites. */
    static IdCounts of(long[] found, int length) {
        Arrays.sort(found, 0, length);
        int[] counts = new int[length];
        int distinct = 0;
        for (int i = 0; i < length; i++) {
            if (distinct == 0 || found[distinct - 1] != found[i]) {
                found[distinct++] = found[i];
            }
            counts[distinct - 1]++;
        }
        return first(found, counts, distinct);
    }

    private static IdCounts first(long[] keys, int[] counts, int length) {
        return new IdCounts(Arrays.copyOf(keys, length), Arrays.copyOf(counts, length));
    }

    IdCounts plus(IdCounts other) {
        long[] merged = new long[keys.length + other.keys.length];
        int[] sums = new int[merged.length];
        int length = 0;
        for (int i = 0, j = 0; i < keys.length || j < other.keys.length; length++) {
            int order = i == keys.length ? 1 : j == other.keys.length ? -1 : Long.compare(keys[i], other.keys[j]);
            merged[length] = order <= 0 ? keys[i] : other.keys[j];
            long sum = (order <= 0 ? counts[i++] : 0L) + (order >= 0 ? other.counts[j++] : 0L);
            sums[length] = (int) Math.min(sum, Integer.MAX_VALUE);
        }
        return first(merged, sums, length);
    }

    long[] atLeast(int count) {
        return IntStream.range(0, keys.length)
                .filter(i -> counts[i] >= count)
                .mapToLong(i -> keys[i])
                .toArray();
    }
}
