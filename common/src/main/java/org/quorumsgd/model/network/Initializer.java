package org.quorumsgd.model.network;

import java.io.Serializable;
import java.util.Arrays;
import org.apache.commons.rng.UniformRandomProvider;

/**
 * The distribution of an array's initial values. The values have the same bits on every processor.
 *
 * @param scale the constant itself, the bound a of U(-a, a), or the standard deviation of a normal distribution with mean 0
 */
public record Initializer(Distribution distribution, double scale) implements Serializable {
    public static final Initializer ZERO = new Initializer(Distribution.CONSTANT, 0);
    public static final Initializer ONE = new Initializer(Distribution.CONSTANT, 1);

    /** The kind of distribution. */
    public enum Distribution {
        CONSTANT,
        UNIFORM,
        NORMAL
    }

    public static Initializer constant(double value) {
        return new Initializer(Distribution.CONSTANT, value);
    }

    public static Initializer uniform(double bound) {
        return new Initializer(Distribution.UNIFORM, bound);
    }

    public static Initializer normal(double standardDeviation) {
        return new Initializer(Distribution.NORMAL, standardDeviation);
    }

    /** Returns the normal distribution with variance 2 / fanIn, for weights in front of a ReLU (He et al. 2015). */
    public static Initializer he(double fanIn) {
        return normal(Math.sqrt(2 / fanIn));
    }

    /** Returns the normal distribution with variance 2 / (fanIn + fanOut) (Glorot and Bengio 2010). */
    public static Initializer xavier(double fanIn, double fanOut) {
        return normal(Math.sqrt(2 / (fanIn + fanOut)));
    }

    /** Returns U(-1/sqrt(fanIn), 1/sqrt(fanIn)), from which PyTorch's {@code Linear} starts. */
    public static Initializer fanInUniform(double fanIn) {
        return uniform(1 / Math.sqrt(fanIn));
    }

    /** Draws the values from {@code from} to {@code to - 1}. */
    void fill(float[] values, int from, int to, UniformRandomProvider random) {
        switch (distribution) {
            case CONSTANT -> Arrays.fill(values, from, to, (float) scale);
            case UNIFORM -> {
                for (int j = from; j < to; j++) {
                    values[j] = (float) (scale * (2 * random.nextDouble() - 1));
                }
            }
            case NORMAL -> fillNormal(values, from, to, random);
        }
    }

    /** Uses Marsaglia's polar method with {@link StrictMath}; library samplers use {@link Math}, whose bits depend on the processor. */
    private void fillNormal(float[] values, int from, int to, UniformRandomProvider random) {
        int j = from;
        while (j < to) {
            double u = 2 * random.nextDouble() - 1;
            double v = 2 * random.nextDouble() - 1;
            double square = u * u + v * v;
            if (square > 0 && square < 1) {
                double factor = scale * Math.sqrt(-2 * StrictMath.log(square) / square);
                values[j++] = (float) (u * factor);
                if (j < to) {
                    values[j++] = (float) (v * factor);
                }
            }
        }
    }
}
