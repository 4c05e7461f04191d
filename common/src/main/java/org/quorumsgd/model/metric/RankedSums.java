package org.quorumsgd.model.metric;

import java.io.Serializable;
import java.util.Arrays;

/**
 * Sums of several numbers by an integer key, in the order of the keys and in bounded memory.
 *
 * <p>Every key has a bin of its own while there are at most 8,192 different ones. Beyond that the 1,024 largest keys keep their own bins,
 * because precision at the top of a ranking depends on single rows, and the others drop as few low bits as are needed to fit. So the bins adapt
 * to the data, and they do not depend on how the rows were grouped. An instance belongs to one thread.
 */
public final class RankedSums implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int MOST_BINS = 8192;
    private static final int EXACT_BINS = 1024;

    private final int width;
    private int[] keys = new int[0];

    /** Of shape (keys, width). */
    private double[] sums = new double[0];

    private int size;
    private boolean sorted = true;
    private int droppedBits;

    /** @param width how many numbers are summed for each key */
    public RankedSums(int width) {
        this.width = width;
    }

    /** Returns a key in the order of the numbers. Dropping its low bits keeps a number's relative precision. */
    public static int keyOf(float number) {
        int bits = Float.floatToIntBits(number + 0f);
        return bits < 0 ? bits ^ Integer.MAX_VALUE : bits;
    }

    /** Adds one value to each sum of a key. */
    public void add(int key, double... values) {
        append(key, values, 0);
    }

    /** Adds other sums of the same width, which stay as they are. */
    public void add(RankedSums other) {
        droppedBits = Math.max(droppedBits, other.droppedBits);
        for (int bin = 0; bin < other.size; bin++) {
            append(other.keys[bin], other.sums, bin * width);
        }
    }

    private void append(int key, double[] values, int from) {
        if (size == 2 * MOST_BINS) {
            sort();
        }
        if (size == keys.length) {
            resize(Math.min(2 * MOST_BINS, Math.max(16, 2 * size)));
        }
        keys[size] = key;
        System.arraycopy(values, from, sums, size++ * width, width);
        sorted = false;
    }

    private void resize(int capacity) {
        keys = Arrays.copyOf(keys, capacity);
        sums = Arrays.copyOf(sums, capacity * width);
    }

    private void sort() {
        long[] order = new long[size];
        Arrays.setAll(order, at -> (long) keys[at] << Integer.SIZE | at);
        Arrays.sort(order);
        double[] unsorted = sums;
        sums = new double[unsorted.length];
        for (int bin = 0; bin < size; bin++) {
            keys[bin] = (int) (order[bin] >> Integer.SIZE);
            System.arraycopy(unsorted, (int) order[bin] * width, sums, bin * width, width);
        }
        mergeEqualKeys();
        coarsen();
        while (size > MOST_BINS) {
            droppedBits++;
            coarsen();
        }
        sorted = true;
    }

    private void coarsen() {
        for (int bin = 0; bin < size - EXACT_BINS; bin++) {
            keys[bin] &= -1 << droppedBits;
        }
        mergeEqualKeys();
    }

    private void mergeEqualKeys() {
        int last = -1;
        for (int bin = 0; bin < size; bin++) {
            if (last >= 0 && keys[last] == keys[bin]) {
                for (int j = 0; j < width; j++) {
                    sums[last * width + j] += sums[bin * width + j];
                }
            } else {
                keys[++last] = keys[bin];
                System.arraycopy(sums, bin * width, sums, last * width, width);
            }
        }
        size = last + 1;
    }

    /** Returns the number of bins. They are numbered from the smallest key on, until something is added. */
    public int bins() {
        if (!sorted) {
            sort();
            resize(size);
        }
        return size;
    }

    /** Returns the smallest key that a bin can hold. */
    public int lowestKey(int bin) {
        return keys[bin];
    }

    /** Returns the largest key that a bin can hold. */
    public int highestKey(int bin) {
        return bin < size - EXACT_BINS ? Math.min(keys[bin] | ~(-1 << droppedBits), keys[bin + 1] - 1) : keys[bin];
    }

    /** Returns one of a bin's sums. */
    public double sum(int bin, int which) {
        return sums[bin * width + which];
    }

    /** Returns one of the sums over all bins. */
    public double total(int which) {
        double total = 0;
        for (int bin = 0; bin < bins(); bin++) {
            total += sum(bin, which);
        }
        return total;
    }

    /** Only the bins travel, without the rows that wait to be sorted into them. */
    private Object writeReplace() {
        bins();
        return this;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RankedSums ranked
                && bins() == ranked.bins()
                && Arrays.equals(keys, ranked.keys)
                && Arrays.equals(sums, ranked.sums);
    }

    @Override
    public int hashCode() {
        return bins();
    }
}
