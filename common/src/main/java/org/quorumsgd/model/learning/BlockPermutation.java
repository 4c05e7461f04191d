package org.quorumsgd.model.learning;

import java.util.function.IntUnaryOperator;
import org.apache.commons.rng.UniformRandomProvider;

/**
 * A pseudorandom permutation that finishes one block of neighbouring positions before it begins another. Rows on a disk are thus read once per
 * epoch, and not once for every row of a page. They are stored in the order of their hashes, so a block is a random sample.
 */
final class BlockPermutation implements IntUnaryOperator {
    static final int BLOCK = 1 << 15;

    private final int size;
    private final IntUnaryOperator blocks;
    private final IntUnaryOperator withinBlock;
    private final IntUnaryOperator withinRest;

    /** Where the first block begins, so that each epoch has other blocks. */
    private final long shift;

    BlockPermutation(int size, UniformRandomProvider random) {
        this.size = size;
        blocks = new ComputedPermutation(Math.max(1, size / BLOCK), random);
        withinBlock = new ComputedPermutation(BLOCK, random);
        withinRest = new ComputedPermutation(Math.max(1, size % BLOCK), random);
        shift = random.nextInt(size);
    }

    @Override
    public int applyAsInt(int position) {
        int block = position / BLOCK;
        int unshifted = block < size / BLOCK
                ? blocks.applyAsInt(block) * BLOCK + withinBlock.applyAsInt(position % BLOCK)
                : block * BLOCK + withinRest.applyAsInt(position % BLOCK);
        return (int) ((unshifted + shift) % size);
    }
}
