package org.quorumsgd.predict;

/**
 * A matrix of which weighted rows are summed. Each sum is one chain of fused multiply-adds in the order of its terms, as in training, so both
 * give the same bits. Each row is an array of its own, which lets the compiler use SIMD instructions without any JVM option.
 */
final class WeightRows {
    /** Fewer columns are summed one by one. */
    private static final int NARROW = 4;

    private final float[][] rows;

    WeightRows(float[][] rows) {
        this.rows = rows;
    }

    /** Takes the weights of a fully connected layer, whose shape is [outputs, inputs]. */
    static WeightRows transposed(float[] weights, int outputs) {
        float[][] rows = new float[weights.length / outputs][outputs];
        for (int at = 0; at < weights.length; at++) {
            rows[at % rows.length][at / rows.length] = weights[at];
        }
        return new WeightRows(rows);
    }

    /** Adds {@code factors[i]} times the row {@code indices[i]} to the sums, for the first so many i. */
    void addTo(float[] sums, int[] indices, float[] factors, int count) {
        if (sums.length < NARROW) {
            for (int j = 0; j < sums.length; j++) {
                float sum = sums[j];
                for (int i = 0; i < count; i++) {
                    sum = Math.fma(factors[i], rows[indices[i]][j], sum);
                }
                sums[j] = sum;
            }
            return;
        }
        int i = 0;
        for (; i + 4 <= count; i += 4) {
            addFour(sums, indices, factors, i);
        }
        for (; i < count; i++) {
            add(sums, factors[i], rows[indices[i]]);
        }
    }

    private void addFour(float[] sums, int[] indices, float[] factors, int i) {
        float[] r0 = rows[indices[i]];
        float[] r1 = rows[indices[i + 1]];
        float[] r2 = rows[indices[i + 2]];
        float[] r3 = rows[indices[i + 3]];
        float f0 = factors[i];
        float f1 = factors[i + 1];
        float f2 = factors[i + 2];
        float f3 = factors[i + 3];
        for (int j = 0; j < sums.length; j++) {
            sums[j] = Math.fma(f3, r3[j], Math.fma(f2, r2[j], Math.fma(f1, r1[j], Math.fma(f0, r0[j], sums[j]))));
        }
    }

    static void add(float[] sums, float factor, float[] row) {
        for (int j = 0; j < sums.length; j++) {
            sums[j] = Math.fma(factor, row[j], sums[j]);
        }
    }
}
