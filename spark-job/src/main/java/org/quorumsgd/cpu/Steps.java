package org.quorumsgd.cpu;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.apache.commons.rng.UniformRandomProvider;
import org.quorumsgd.network.Layer;
import org.quorumsgd.network.Op;

/** The operations that Java computes, which are those of the table preset. */
final class Steps {
    private Steps() {}

    /** Returns the step of a layer, given those of the earlier layers and of the dense input by name. */
    static Step of(Layer layer, Function<String, Step> earlier) {
        Op op = layer.op();
        if (op instanceof Op.Embedding) {
            return new Embedding(layer);
        }
        if (op instanceof Op.GatedEmbedding gated) {
            return new GatedEmbedding(layer, gated);
        }
        List<Step> inputs = layer.inputs().stream().map(earlier).toList();
        if (op instanceof Op.Linear) {
            return new Linear(layer, inputs.get(0));
        }
        if (op instanceof Op.Gate gate) {
            return new Gate(layer, gate, inputs.get(0));
        }
        if (op instanceof Op.Add) {
            return new Add(inputs);
        }
        if (op instanceof Op.Dropout dropout) {
            return new Dropout(dropout.probability(), inputs.get(0));
        }
        if (op.equals(Op.Activation.RELU)) {
            return new Relu(inputs.get(0));
        }
        throw new IllegalArgumentException("Java does not compute the layer " + layer.name() + ": " + op);
    }

    /** The dense input. */
    static final class Source extends Step {
        Source(int width) {
            super(width);
        }

        @Override
        void forward(Pass pass) {
            System.arraycopy(pass.inputs().dense(), 0, output, 0, pass.size() * width);
        }

        @Override
        void backward(Pass pass, float[] parameterGradient) {}

        @Override
        boolean needsGradient() {
            return false;
        }
    }

    private static final class Linear extends Step {
        private static final float[] ONE = {1};

        private final Step input;
        private final int weights;
        private final int bias;
        private final float[] transposed;
        private float[] passed = new float[0];

        Linear(Layer layer, Step input) {
            super(layer.size());
            this.input = input;
            weights = layer.parameter("weight").offset();
            bias = layer.parameter("bias").offset();
            transposed = new float[width * input.width];
        }

        @Override
        void forward(Pass pass) {
            Matrix w = Matrix.of(pass.parameters(), weights, width, input.width)
                    .transposed()
                    .copyTo(transposed);
            pass.kernels()
                    .multiply(
                            Matrix.of(input.output, 0, pass.size(), input.width),
                            w,
                            Matrix.of(output, 0, pass.size(), width));
            float[] y = output;
            float[] repeated = gradient; // it is not needed before the backward pass
            for (int b = 0; b < pass.size(); b++) {
                System.arraycopy(pass.parameters(), bias, repeated, b * width, width);
            }
            for (int j = 0, n = pass.size() * width; j < n; j++) {
                y[j] += repeated[j];
            }
        }

        @Override
        void backward(Pass pass, float[] parameterGradient) {
            int size = pass.size();
            Matrix dy = Matrix.of(gradient, 0, size, width);
            Kernels kernels = pass.kernels();
            kernels.multiply(
                    dy.transposed(),
                    Matrix.of(input.output, 0, size, input.width),
                    Matrix.of(parameterGradient, weights, width, input.width));
            kernels.multiply(new Matrix(ONE, 0, 1, size, 0, 0), dy, Matrix.of(parameterGradient, bias, 1, width));
            if (input.needsGradient()) {
                passed = passed.length < size * input.width ? new float[size * input.width] : passed;
                kernels.multiply(
                        dy,
                        Matrix.of(pass.parameters(), weights, width, input.width),
                        Matrix.of(passed, 0, size, input.width));
                input.receive(passed, size);
            }
        }
    }

    private static final class Embedding extends Step {
        private final String input;
        private final int weights;
        private final int rows;

        Embedding(Layer layer) {
            super(layer.size());
            input = layer.inputs().get(0);
            weights = layer.parameter("weight").offset();
            rows = layer.inputShapes().get(0).get(0);
        }

        @Override
        void forward(Pass pass) {
            pass.kernels()
                    .gather(pass.inputs().sparse(input), Matrix.of(pass.parameters(), weights, rows, width), output);
        }

        @Override
        void backward(Pass pass, float[] parameterGradient) {
            Arrays.fill(parameterGradient, weights, weights + rows * width, 0);
            pass.kernels()
                    .scatter(pass.inputs().sparse(input), gradient, Matrix.of(parameterGradient, weights, rows, width));
        }
    }

    private static final class Gate extends Step {
        private final Step input;
        private final int gates;
        private final float gain;

        Gate(Layer layer, Op.Gate op, Step input) {
            super(input.width);
            this.input = input;
            gates = layer.parameter("gate").offset();
            gain = (float) op.gain();
        }

        @Override
        void forward(Pass pass) {
            scale(input.output, output, pass);
        }

        private void scale(float[] from, float[] to, Pass pass) {
            float[] parameters = pass.parameters();
            for (int at = 0; at < pass.size() * width; at += width) {
                for (int j = 0; j < width; j++) {
                    to[at + j] = from[at + j] * (gain * parameters[gates + j]);
                }
            }
        }

        @Override
        void backward(Pass pass, float[] parameterGradient) {
            Arrays.fill(parameterGradient, gates, gates + width, 0);
            for (int at = 0; at < pass.size() * width; at += width) {
                for (int j = 0; j < width; j++) {
                    parameterGradient[gates + j] += gain * gradient[at + j] * input.output[at + j];
                }
            }
            if (input.needsGradient()) {
                scale(gradient, gradient, pass);
                input.receive(gradient, pass.size());
            }
        }
    }

    private static final class Add extends Step {
        private final List<Step> inputs;

        Add(List<Step> inputs) {
            super(inputs.get(0).width);
            this.inputs = inputs;
        }

        @Override
        void forward(Pass pass) {
            float[] y = output;
            int n = pass.size() * width;
            System.arraycopy(inputs.get(0).output, 0, y, 0, n);
            for (Step input : inputs.subList(1, inputs.size())) {
                float[] x = input.output;
                for (int j = 0; j < n; j++) {
                    y[j] += x[j];
                }
            }
        }

        @Override
        void backward(Pass pass, float[] parameterGradient) {
            inputs.forEach(input -> input.receive(gradient, pass.size()));
        }
    }

    private static final class Relu extends Step {
        private final Step input;

        Relu(Step input) {
            super(input.width);
            this.input = input;
        }

        @Override
        void forward(Pass pass) {
            float[] x = input.output;
            float[] y = output;
            for (int j = 0, n = pass.size() * width; j < n; j++) {
                y[j] = Math.max(x[j], 0);
            }
        }

        @Override
        void backward(Pass pass, float[] parameterGradient) {
            float[] y = output;
            float[] dy = gradient;
            for (int j = 0, n = pass.size() * width; j < n; j++) {
                dy[j] *= Math.min(y[j] * 0x1p100f * 0x1p49f, 1); // 1 for every y above 0, without a branch
            }
            input.receive(dy, pass.size());
        }
    }

    /** Each value takes 16 random bits, so the probability is rounded to a multiple of 2^-16. */
    private static final class Dropout extends Step {
        private static final int DRAWS = 1 << Short.SIZE;

        private final Step input;
        private final int threshold;

        /** The factor of a value that is kept, and of one that is dropped. */
        private final float[] factors;

        private float[] mask = new float[0];

        Dropout(double probability, Step input) {
            super(input.width);
            this.input = input;
            threshold = (int) Math.min(DRAWS - 1, Math.round(probability * DRAWS));
            factors = new float[] {(float) DRAWS / (DRAWS - threshold), 0};
        }

        @Override
        void forward(Pass pass) {
            int n = pass.size() * width;
            UniformRandomProvider random = pass.random();
            if (random == null) {
                System.arraycopy(input.output, 0, output, 0, n);
                return;
            }
            mask = mask.length < n + 3 ? new float[n + 3] : mask;
            float[] m = mask;
            for (int j = 0; j < n; j += 4) {
                long bits = random.nextLong();
                m[j] = factor(bits);
                m[j + 1] = factor(bits >>> 16);
                m[j + 2] = factor(bits >>> 32);
                m[j + 3] = factor(bits >>> 48);
            }
            float[] x = input.output;
            float[] y = output;
            for (int j = 0; j < n; j++) {
                y[j] = x[j] * m[j];
            }
        }

        private float factor(long bits) {
            return factors[(((int) bits & DRAWS - 1) - threshold) >>> 31];
        }

        @Override
        void backward(Pass pass, float[] parameterGradient) {
            float[] m = mask;
            float[] dy = gradient;
            for (int j = 0, n = pass.size() * width; j < n; j++) {
                dy[j] *= m[j];
            }
            input.receive(dy, pass.size());
        }
    }
}
