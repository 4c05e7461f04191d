package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.quorumsgd.random.RandomStreams;

/** A count-min sketch of a column's values (Cormode and Muthukrishnan 2005), which shows whether one value has taken the column over. */
final class ValueCounts implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int BITS = 6;
    private static final int WIDTH = 1 << BITS;

    /** Two values share their bins in all rows with a probability of 64^-4. */
    private static final int DEPTH = 4;

    private final long[] bins = new long[DEPTH * WIDTH];

    /** A missing value is not counted. */
    void add(float value) {
        if (Float.isFinite(value)) {
            long hash = RandomStreams.absorb(0, Float.hashCode(value));
            for (int row = 0; row < DEPTH; row++) {
                bins[row * WIDTH + (int) ((hash >>> (row * BITS)) & (WIDTH - 1))]++;
            }
        }
    }

    void add(ValueCounts other) {
        Arrays.setAll(bins, bin -> bins[bin] + other.bins[bin]);
    }

    long count() {
        return Arrays.stream(bins, 0, WIDTH).sum();
    }

    /** Returns the share of the most frequent value, with the few rare ones that fall into its bins. */
    double largestShare() {
        return IntStream.range(0, DEPTH)
                .mapToLong(row -> Arrays.stream(bins, row * WIDTH, (row + 1) * WIDTH)
                        .max()
                        .orElseThrow())
                .mapToDouble(largest -> (double) largest / count())
                .min()
                .orElseThrow();
    }
}
