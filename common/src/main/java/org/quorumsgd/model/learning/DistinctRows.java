package org.quorumsgd.model.learning;

import java.util.HashMap;
import java.util.Map;
import org.apache.commons.rng.UniformRandomProvider;

/** Draws rows without replacement in memory that grows with the sample, not with the table. */
public final class DistinctRows {
    private DistinctRows() {}

    /**
     * Returns {@code count} different numbers from 0 to {@code rows} - 1, the same ones as commons-rng's {@code PermutationSampler}. It is
     * a Fisher-Yates shuffle from the end that stores only the positions that were swapped.
     */
    public static int[] of(UniformRandomProvider random, int rows, int count) {
        Map<Integer, Integer> swapped = new HashMap<>();
        int[] sample = new int[count];
        for (int drawn = 0; drawn < count; drawn++) {
            int last = rows - 1 - drawn;
            int chosen = last == 0 ? 0 : random.nextInt(last + 1);
            sample[count - 1 - drawn] = swapped.getOrDefault(chosen, chosen);
            swapped.put(chosen, swapped.getOrDefault(last, last));
        }
        return sample;
    }
}
