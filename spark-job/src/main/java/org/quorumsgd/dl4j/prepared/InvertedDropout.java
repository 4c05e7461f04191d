package org.quorumsgd.dl4j.prepared;

import java.util.Arrays;
import org.nd4j.linalg.api.ops.random.impl.DropOutInverted;
import org.nd4j.linalg.factory.Nd4j;

/** In training x / kept with the probability {@code kept}, else 0, as ND4J's generator of this thread draws it; in place. */
record InvertedDropout(double kept) implements Stage {
    @Override
    public Variable record(Tape tape, Variable input) {
        Variable x = input.rows();
        Tensor factors = tape.scratch('c', x.value().array().shape());

        DropOutInverted draw = new DropOutInverted(factors.array(), factors.array(), kept);
        tape.there(mode -> {
            if (mode == Tape.Mode.TRAINING) {
                factors.assign(factors, factors, (values, same) -> Arrays.fill(values, 1));
                Nd4j.getExecutioner().exec(draw);
                x.value().assign(x.value(), factors, InvertedDropout::multiply);
            }
        });
        if (tape.hasParameters()) {
            tape.back(() -> x.gradient().assign(x.gradient(), factors, InvertedDropout::multiply));
        }
        return x;
    }

    private static void multiply(float[] values, float[] factors) {
        for (int j = 0; j < values.length; j++) {
            values[j] *= factors[j];
        }
    }
}
