package org.quorumsgd.backend.cpu;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;

/** The operations that Java computes, which are those of the table preset. */
final class Steps {
    private Steps() {}

    /** Returns the step of a network's last layer. */
    static Step of(Architecture architecture) {
        Map<String, Step> unused = new HashMap<>();
        List<Layer> layers = architecture.layers();
        for (Layer layer : layers) {
            unused.put(
                    layer.name(),
                    of(
                            layer,
                            name -> Objects.requireNonNull(
                                    unused.remove(name),
                                    () -> "Java does not compute " + layer.name() + " from " + name)));
        }
        return Objects.requireNonNull(unused.get(layers.get(layers.size() - 1).name()));
    }

    private static Step of(Layer layer, Function<String, Step> take) {
        Op op = layer.op();
        if (op instanceof Op.Embedding) {
            return new Embedding(layer);
        }
        if (op instanceof Op.GatedEmbedding gated) {
            return new GatedEmbedding(layer, gated);
        }
        if (op instanceof Op.Gate gate && layer.inputs().equals(List.of(Input.DENSE))) {
            return new InputGate(layer, gate);
        }
        List<Step> inputs = layer.inputs().stream().map(take).toList();
        if (op instanceof Op.Linear) {
            return new Linear(layer, inputs.get(0));
        }
        if (op instanceof Op.Add && inputs.stream().noneMatch(Step::worksInPlace)) {
            return new Add(inputs);
        }
        if (op instanceof Op.Dropout dropout) {
            return dropout.probability() == 0 ? inputs.get(0) : new Dropout(dropout.probability(), inputs.get(0));
        }
        if (op.equals(Op.Activation.RELU)) {
            return new Relu(inputs.get(0));
        }
        throw new IllegalArgumentException("Java does not compute the layer " + layer.name() + ": " + op);
    }

    /** It adds to its gradient, which {@link JavaComputation} has cleared. */
    private static final class Embedding implements Step {
        private final String input;
        private final int width;
        private final int weights;
        private final int rows;
        private float[] output = new float[0];

        Embedding(Layer layer) {
            input = layer.inputs().get(0);
            width = layer.size();
            weights = layer.parameter("weight").offset();
            rows = layer.inputShapes().get(0).get(0);
        }

        @Override
        public int width() {
            return width;
        }

        @Override
        public float[] forward(Pass pass) {
            output = Step.reserved(output, pass.size() * width);
            pass.kernels().gather(entries(pass), Matrix.of(pass.parameters(), weights, rows, width), output);
            return output;
        }

        @Override
        public void backward(Pass pass, float[] gradient, float[] parameterGradient) {

            pass.kernels().scatter(entries(pass), gradient, Matrix.of(parameterGradient, weights, rows, width));
        }

        private SparseRows entries(Pass pass) {
            return pass.inputs().sparse(input).unchained();
        }
    }

    /** The dense input, each feature times its gate. */
    private static final class InputGate implements Step {
        private final int width;
        private final int gates;
        private final float gain;
        private float[] output = new float[0];

        InputGate(Layer layer, Op.Gate op) {
            width = layer.size();
            gates = layer.parameter("gate").offset();
            gain = (float) op.gain();
        }

        @Override
        public int width() {
            return width;
        }

        @Override
        public float[] forward(Pass pass) {
            output = Step.reserved(output, pass.size() * width);
            float[] x = pass.inputs().dense();
            float[] y = output;
            float[] parameters = pass.parameters();
            for (int at = 0; at < pass.size() * width; at += width) {
                for (int j = 0; j < width; j++) {
                    y[at + j] = x[at + j] * (gain * parameters[gates + j]);
                }
            }
            return y;
        }

        @Override
        public void backward(Pass pass, float[] gradient, float[] parameterGradient) {
            float[] x = pass.inputs().dense();
            Arrays.fill(parameterGradient, gates, gates + width, 0);
            for (int at = 0; at < pass.size() * width; at += width) {
                for (int j = 0; j < width; j++) {
                    parameterGradient[gates + j] += gain * gradient[at + j] * x[at + j];
                }
            }
        }
    }

    private record Add(List<Step> inputs) implements Step {
        @Override
        public int width() {
            return inputs.get(0).width();
        }

        @Override
        public float[] forward(Pass pass) {
            float[] y = inputs.get(0).forward(pass);
            for (Step input : inputs.subList(1, inputs.size())) {
                pass.kernels().multiplyAdd(1, input.forward(pass), 0, y, 0, y, 0, pass.size() * width());
            }
            return y;
        }

        @Override
        public void backward(Pass pass, float[] gradient, float[] parameterGradient) {
            inputs.forEach(input -> input.backward(pass, gradient, parameterGradient));
        }
    }

    /** Dropout may follow in the same array: where it makes a value 0, it also makes the gradient 0. */
    private static final class Relu implements Step {
        private final Step input;
        private float[] output = new float[0];

        Relu(Step input) {
            this.input = input;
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
            output = input.forward(pass);
            pass.kernels().zeroUnlessPositive(output, output, pass.size() * width());
            return output;
        }

        @Override
        public void backward(Pass pass, float[] gradient, float[] parameterGradient) {
            pass.kernels().zeroUnlessPositive(gradient, output, pass.size() * width());
            input.backward(pass, gradient, parameterGradient);
        }
    }
}
