package org.quorumsgd.simulate;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LSHL;

import java.util.Arrays;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;

/**
 * Adds normal draws to an array: sigma sqrt(-2 ln |u|) cos(pi v) for two draws u and v of {@link UniformNoise} (Box and Muller 1958).
 * The logarithm is a series, because the last bits of the JDK's depend on the processor and on what has been compiled.
 */
final class GaussianNoise implements Sweep {
    private static final int MANTISSA_BITS = 23;
    private static final int BITS_OF_ROOT_OF_HALF = Float.floatToIntBits((float) Math.sqrt(0.5));
    private static final float LN_2 = 0.6931472f;
    private static final float SMALLEST_DRAW = 0x1p-32f;

    private final UniformNoise noise;
    private final int[] highKeys;
    private final int[] lowKeys;
    private final float deviation;
    private final float[] radii;
    private final float[] angles;
    private final Sweep adding;

    /** @param y shape (rows, lanes), flat */
    GaussianNoise(UniformNoise noise, int[] highKeys, int[] lowKeys, double deviation, float[] y) {
        this.noise = noise;
        this.highKeys = highKeys;
        this.lowKeys = lowKeys;
        this.deviation = (float) deviation;
        radii = new float[y.length];
        angles = new float[y.length];
        adding = Wave.cosine(Math.PI).adding(radii, angles, y);
    }

    @Override
    public void run(int step) {
        Arrays.fill(radii, 0);
        Arrays.fill(angles, 0);
        UniformNoise.add(highKeys, lowKeys, noise.stepKey(step), 1, radii);
        UniformNoise.add(highKeys, lowKeys, noise.stepKey(-2L - step), 1, angles); // -1 draws the start
        makeRadii();
        adding.run(step);
    }

    /** |u| = 2^e m with m near 1, and ln m = 2 (s + s^3 / 3 + ...) for s = (m - 1) / (m + 1). */
    private void makeRadii() {
        for (int o = 0; o < radii.length; o += Lanes.COUNT) {
            IntVector bits = FloatVector.fromArray(Lanes.FLOATS, radii, o)
                    .abs()
                    .add(SMALLEST_DRAW)
                    .reinterpretAsInts();
            IntVector exponent = bits.sub(BITS_OF_ROOT_OF_HALF).lanewise(ASHR, MANTISSA_BITS);
            FloatVector m = bits.sub(exponent.lanewise(LSHL, MANTISSA_BITS)).reinterpretAsFloats();
            FloatVector s = m.sub(1).div(m.add(1));
            FloatVector square = s.mul(s);
            FloatVector series = square.mul(2f / 7)
                    .add(2f / 5)
                    .mul(square)
                    .add(2f / 3)
                    .mul(square)
                    .add(2)
                    .mul(s);
            FloatVector logarithm =
                    ((FloatVector) exponent.convert(I2F, 0)).mul(LN_2).add(series);
            logarithm.mul(-2).sqrt().mul(deviation).intoArray(radii, o);
        }
    }
}
