package org.quorumsgd.dl4j.prepared;

import java.nio.FloatBuffer;
import java.util.Arrays;

/**
 * The maximum of each 2 x 2 pixels. As in oneDNN, of equal pixels the first, row by row, gets the gradient, and NaN is passed over
 * beside a number. Its own pooling takes a third of LeNet's time: for these maps it has only a general loop, and finds all maxima again on the way back.
 */
record MaxPooling() implements Stage {
    @Override
    public Variable record(Tape tape, Variable x) {
        Tensor maps = x.value();
        int width = maps.size(3);
        Variable y = tape.activations(maps.size(0), maps.size(1), maps.size(2) / 2, width / 2);
        FloatBuffer allWinners = tape.scratch('c', y.value().array().shape()).values();
        int count = maps.size(0) * maps.size(1);
        float[] map = new float[maps.size(2) * width];
        float[] pooled = new float[maps.size(2) / 2 * (width / 2)];
        float[] winners = new float[pooled.length];
        tape.there(mode -> {
            for (int i = 0; i < count; i++) {
                maps.values().get(i * map.length, map);
                pool(map, width, pooled, winners);
                y.value().values().put(i * pooled.length, pooled);
                allWinners.put(i * pooled.length, winners);
            }
        });
        tape.back(() -> {
            for (int i = 0; i < count; i++) {
                y.gradient().values().get(i * pooled.length, pooled);
                allWinners.get(i * pooled.length, winners);
                spread(pooled, winners, map);
                x.gradient().values().put(i * map.length, map);
            }
        });
        return y;
    }

    /**
     * Without a branch that depends on values.
     *
     * @param winners whose bits become the index of each maximum in the map
     */
    private static void pool(float[] map, int width, float[] maxima, float[] winners) {
        for (int k = 0, row = 0; k < maxima.length; row += 2 * width) {
            for (int at = row; at < row + width - 1; at += 2, k++) {
                int a = rank(map[at]);
                int b = rank(map[at + 1]);
                int c = rank(map[at + width]);
                int d = rank(map[at + width + 1]);
                int below = isLess(Math.max(a, b), Math.max(c, d));
                int winner = at + below * width + ((isLess(a, b) & ~below) | (isLess(c, d) & below));
                winners[k] = Float.intBitsToFloat(winner);
                maxima[k] = map[winner];
            }
        }
    }

    /** In the order of the values; both zeros are equal. */
    private static int rank(float value) {
        int bits = Float.floatToRawIntBits(value > -Float.MAX_VALUE ? value : -Float.MAX_VALUE);
        return ((bits & Integer.MAX_VALUE) ^ (bits >> 31)) - (bits >> 31);
    }

    /** 1 or 0. */
    private static int isLess(long one, long other) {
        return (int) ((one - other) >>> 63);
    }

    private static void spread(float[] ofMaxima, float[] winners, float[] map) {
        Arrays.fill(map, 0);
        for (int k = 0; k < ofMaxima.length; k++) {
            map[Float.floatToRawIntBits(winners[k])] += ofMaxima[k];
        }
    }
}
