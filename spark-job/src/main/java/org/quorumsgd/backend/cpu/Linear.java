package org.quorumsgd.backend.cpu;

import java.util.Arrays;
import org.quorumsgd.model.network.Layer;

/** The layer y = x W^T + b, with x of shape [batch, inputs] and W of shape [outputs, inputs]. */
final class Linear implements Step {
    private final Step input;
    private final int width;
    private final int weights;
    private final int bias;
    private float[] x = new float[0];
    private float[] output = new float[0];
    private float[] passed = new float[0];

    Linear(Layer layer, Step input) {
        this.input = input;
        width = layer.size();
        weights = layer.parameter("weight").offset();
        bias = layer.parameter("bias").offset();
    }

    @Override
    public int width() {
        return width;
    }

    @Override
    public float[] forward(Pass pass) {
        x = input.forward(pass);
        output = Step.reserved(output, pass.size() * width);
        pass.kernels()
                .multiply(
                        Matrix.of(x, 0, pass.size(), input.width()),
                        weights(pass.parameters()).transposed(),
                        Matrix.of(output, 0, pass.size(), width));
        for (int at = 0; at < pass.size() * width; at += width) {
            pass.kernels().multiplyAdd(1, pass.parameters(), bias, output, at, output, at, width);
        }
        return output;
    }

    @Override
    public void backward(Pass pass, float[] gradient, float[] parameterGradient) {
        int size = pass.size();
        Kernels kernels = pass.kernels();
        Arrays.fill(parameterGradient, bias, bias + width, 0);
        for (int at = 0; at < size * width; at += width) {
            kernels.multiplyAdd(1, gradient, at, parameterGradient, bias, parameterGradient, bias, width);
        }
        Matrix dy = Matrix.of(gradient, 0, size, width);
        kernels.multiply(dy.transposed(), Matrix.of(x, 0, size, input.width()), weights(parameterGradient));
        passed = Step.reserved(passed, size * input.width());
        kernels.multiply(dy, weights(pass.parameters()), Matrix.of(passed, 0, size, input.width()));
        input.backward(pass, passed, parameterGradient);
    }

    private Matrix weights(float[] flat) {
        return Matrix.of(flat, weights, width, input.width());
    }
}
