package org.quorumsgd.model.learning;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.commons.rng.sampling.ArraySampler;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Shuffle;

/**
 * Minibatches of one agent, addressable by step. With pi_e a random permutation of the agent's n positions for epoch e, batch t
 * of size b is the elements t b to t b + b - 1 of pi_0 pi_1 pi_2 ...: every position occurs once in each n consecutive elements
 * that begin an epoch. A batch may straddle epochs, and may be larger than n.
 *
 * <p>A pure function of (n, b, the epochs' generators, step): the same answer in any order of calls and from any thread. At most
 * two permutations are kept. Those of very many rows are not stored but computed ({@link ComputedPermutation}).
 */
public final class BatchSampler {
    private static final int CACHED_EPOCHS = 2;

    /** The most rows, of all agents together, whose permutations are stored unless {@code shuffle = stored}. */
    private static final long MOST_STORED = 1L << 26;

    private record Epoch(long index, IntUnaryOperator permutation) {}

    private final int size;
    private final int batchSize;
    private final boolean stored;
    private final boolean inBlocks;
    private final LongFunction<? extends UniformRandomProvider> randomOfEpoch;
    private final AtomicReferenceArray<@Nullable Epoch> cache = new AtomicReferenceArray<>(CACHED_EPOCHS);

    /**
     * @param size number n of positions the agent holds, at least 1
     * @param batchSize b, at least 1
     * @param randomOfEpoch a fresh generator at the start of its stream, keyed by (agent, epoch)
     */
    public BatchSampler(int size, int batchSize, LongFunction<? extends UniformRandomProvider> randomOfEpoch) {
        this(size, batchSize, randomOfEpoch, 1, Shuffle.AUTO);
    }

    /** Makes the sampler of one of {@code agents} agents that each hold about {@code size} positions. */
    public BatchSampler(
            int size,
            int batchSize,
            LongFunction<? extends UniformRandomProvider> randomOfEpoch,
            int agents,
            Shuffle shuffle) {
        if (size < 1 || batchSize < 1) {
            throw new IllegalArgumentException(
                    "Invalid size and batch size: " + size + " and " + batchSize + " (expected at least 1 each)");
        }
        this.size = size;
        this.batchSize = batchSize;
        this.randomOfEpoch = randomOfEpoch;
        this.inBlocks = shuffle == Shuffle.BLOCKS;
        this.stored = isStored(size, agents, shuffle);
    }

    private static boolean isStored(long size, int agents, Shuffle shuffle) {
        return shuffle == Shuffle.STORED || (shuffle == Shuffle.AUTO && size * agents <= MOST_STORED);
    }

    /** Returns the bytes of heap that a sampler needs at most: the permutations that it keeps and the one that it is making. */
    public static long heapBytes(long size, int agents, Shuffle shuffle) {
        return isStored(size, agents, shuffle) ? (CACHED_EPOCHS + 1L) * Integer.BYTES * size : 0;
    }

    public int batchSize() {
        return batchSize;
    }

    /** Positions, from 0 to n - 1, of the minibatch of the given step, counted from 0; a new array. */
    public int[] batch(long step) {
        int[] batch = new int[batchSize];
        fillRows(step, batch);
        return batch;
    }

    /** As {@link #batch}, into an array of length b. */
    public void fillRows(long step, int[] batch) {
        if (step < 0 || batch.length != batchSize) {
            throw new IllegalArgumentException("Invalid step and batch length: " + step + " and " + batch.length
                    + " (expected at least 0, and " + batchSize + ")");
        }
        long element = Math.multiplyExact(step, batchSize);
        for (int filled = 0; filled < batchSize; ) {
            IntUnaryOperator permutation = permutation(element / size);
            int within = (int) (element % size);
            int length = Math.min(size - within, batchSize - filled);
            for (int i = 0; i < length; i++) {
                batch[filled + i] = permutation.applyAsInt(within + i);
            }
            filled += length;
            element += length;
        }
    }

    private IntUnaryOperator permutation(long epoch) {
        int slot = (int) (epoch % CACHED_EPOCHS);
        Epoch cached = cache.get(slot);
        if (cached == null || cached.index != epoch) {
            UniformRandomProvider random = randomOfEpoch.apply(epoch);
            cached = new Epoch(
                    epoch,
                    stored
                            ? shuffled(random)
                            : inBlocks ? new BlockPermutation(size, random) : new ComputedPermutation(size, random));
            cache.set(slot, cached);
        }
        return cached.permutation;
    }

    private IntUnaryOperator shuffled(UniformRandomProvider random) {
        int[] order = ArraySampler.shuffle(random, RowOrder.natural(size));
        return position -> order[position];
    }
}
