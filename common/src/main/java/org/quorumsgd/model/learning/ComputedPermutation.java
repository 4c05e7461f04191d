package org.quorumsgd.model.learning;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.apache.commons.rng.UniformRandomProvider;

/**
 * A pseudorandom permutation of 0 to n - 1 that takes no memory. It is a balanced Feistel network on the smallest range 4^k >= n, applied
 * again until the result is below n (cycle walking: Black and Rogaway, "Ciphers with arbitrary finite domains", 2002). That takes
 * fewer than four passes on average.
 */
final class ComputedPermutation implements IntUnaryOperator {
    private static final int ROUNDS = 6;

    private final int size;
    private final int halfBits;
    private final long[] keys = new long[ROUNDS];

    ComputedPermutation(int size, UniformRandomProvider random) {
        this.size = size;
        this.halfBits = (Integer.SIZE - Integer.numberOfLeadingZeros(size - 1) + 1) / 2;
        Arrays.setAll(keys, round -> random.nextLong());
    }

    @Override
    public int applyAsInt(int position) {
        long mask = (1L << halfBits) - 1;
        long value = position;
        do {
            long left = value >>> halfBits;
            long right = value & mask;
            for (long key : keys) {
                long mixed = left ^ (mix(right + key) & mask);
                left = right;
                right = mixed;
            }
            value = (left << halfBits) | right;
        } while (value >= size);
        return (int) value;
    }

    /** The output function of SplitMix64. */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
