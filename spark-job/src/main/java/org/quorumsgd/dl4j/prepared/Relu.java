package org.quorumsgd.dl4j.prepared;

/** max(x, 0), in place; NaN stays. By masks: a processor would guess half of all branches wrongly. */
record Relu() implements Stage {
    private static final int MINUS_INFINITY = Float.floatToRawIntBits(Float.NEGATIVE_INFINITY);

    @Override
    public Variable record(Tape tape, Variable x) {
        tape.there(mode -> x.value().assign(x.value(), x.value(), (values, same) -> rectify(values)));
        tape.back(() -> x.gradient().assign(x.gradient(), x.value(), Relu::wherePositive));
        return x;
    }

    private static void rectify(float[] values) {
        for (int j = 0; j < values.length; j++) {
            int bits = Float.floatToRawIntBits(values[j]);
            values[j] = Float.intBitsToFloat(bits & onesIfLess(MINUS_INFINITY, bits));
        }
    }

    private static void wherePositive(float[] gradient, float[] values) {
        for (int j = 0; j < values.length; j++) {
            gradient[j] = Float.intBitsToFloat(
                    Float.floatToRawIntBits(gradient[j]) & onesIfLess(0, Float.floatToRawIntBits(values[j])));
        }
    }

    private static int onesIfLess(long one, long other) {
        return (int) ((one - other) >> 63);
    }
}
