package org.quorumsgd.dl4j.prepared;

import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.api.ops.impl.reduce.same.Sum;
import org.nd4j.linalg.factory.Nd4j;

/** Z = X W + b, for X of shape (examples, inputs) and W of shape (inputs, units) in column order. */
record Dense(int units, double lambda) implements Stage {
    @Override
    public Variable record(Tape tape, Variable input) {
        Variable x = input.rows();
        int examples = x.value().size(0);
        boolean passesBack = tape.hasParameters();
        Variable w = tape.weights(lambda, 'f', x.value().size(1), units);
        Variable b = tape.parameters(units);
        Variable z = tape.activations(examples, units);

        Tensor columns = Tensor.over(z.value().values(), 'f', examples, units);
        Operator product = Operator.product(x.value().array(), w.value().array(), columns.array());
        tape.there(mode -> {
            product.run();
            z.value().write(biasedRows(columns.read(), b.value().read()));
        });

        INDArray delta = z.gradient().array();
        Sum ofBiases = new Sum(delta, b.gradient().array(), false, new int[] {0});
        tape.back(() -> Nd4j.getExecutioner().exec(ofBiases));
        tape.back(Operator.productOfTransposed(
                x.value().array(), delta, w.gradient().array()));
        if (passesBack) {
            Tensor transposed =
                    Tensor.over(x.gradient().values(), 'f', x.value().size(1), examples);
            tape.back(Operator.product(w.value().array(), delta.transpose(), transposed.array()));
        }
        return z;
    }

    private static float[] biasedRows(float[] columns, float[] biases) {
        int examples = columns.length / biases.length;
        float[] rows = new float[columns.length];
        for (int example = 0; example < examples; example++) {
            for (int unit = 0; unit < biases.length; unit++) {
                rows[example * biases.length + unit] = columns[unit * examples + example] + biases[unit];
            }
        }
        return rows;
    }
}
