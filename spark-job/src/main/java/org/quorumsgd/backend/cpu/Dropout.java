package org.quorumsgd.backend.cpu;

import org.apache.commons.rng.UniformRandomProvider;

/**
 * Dropout that draws the distances between dropped values, which are geometrically distributed, in place of a decision for each value. A
 * distance is one of 2^12 quantiles of that distribution, and the kept values are scaled by the exact share that these quantiles keep.
 */
final class Dropout implements Step {
    private static final int BITS = 12;

    private final Step input;
    private final int[] distances = new int[1 << BITS];
    private final float scale;
    private int[] dropped = new int[0];
    private int count;

    Dropout(double probability, Step input) {
        this.input = input;
        double sum = 0;
        for (int i = 0; i < distances.length; i++) {
            double kept = StrictMath.log((i + 0.5) / distances.length) / StrictMath.log1p(-probability);
            distances[i] = 1 + (int) Math.min(kept, 1 << 30);
            sum += distances[i];
        }
        scale = (float) (sum / Math.max(1, sum - distances.length));
    }

    @Override
    public int width() {
        return input.width();
    }

    @Override
    public boolean worksInPlace() {
        return true;
    }

    @Override
    public float[] forward(Pass pass) {
        float[] values = input.forward(pass);
        UniformRandomProvider random = pass.random();
        if (random != null) {
            draw(random, pass.size() * width());
            mask(values, pass.size() * width());
        }
        return values;
    }

    private void draw(UniformRandomProvider random, int n) {
        dropped = dropped.length < n ? new int[n] : dropped;
        count = 0;
        for (int at = -1; ; ) {
            long bits = random.nextLong();
            for (int draw = 0; draw < Long.SIZE / BITS; draw++, bits >>>= BITS) {
                at += distances[(int) bits & distances.length - 1];
                if (at >= n) {
                    return;
                }
                dropped[count++] = at;
            }
        }
    }

    private void mask(float[] values, int n) {
        for (int j = 0; j < n; j++) {
            values[j] *= scale;
        }
        for (int i = 0; i < count; i++) {
            values[dropped[i]] = 0;
        }
    }

    @Override
    public void backward(Pass pass, float[] gradient, float[] parameterGradient) {
        mask(gradient, pass.size() * width());
        input.backward(pass, gradient, parameterGradient);
    }
}
