package org.quorumsgd.model.network;

import java.io.Serializable;

/**
 * The sizes of a network, and an estimate of the memory that a minibatch of b examples takes in training:
 *
 * <pre>
 *   4 bytes x (2 (n + m) + b (3 a + c))
 * </pre>
 *
 * <p>The terms are the parameters and their gradient; the activations, their gradients and scratch space; and unfolded image patches. The
 * backend's own libraries are not included. On images of 3 x 32 x 32 the estimate was 0.8, 1.3 and 1.0 times the growth of a process during
 * three gradients of the presets mlp, lenet and boffi-cnn. The sizes are doubles, because a model file may claim more than a long holds.
 *
 * @param parameters n + m, the parameters and running statistics
 * @param activations a, the input and the outputs of all layers for one example
 * @param columns c, the largest array of unfolded image patches of a convolution for one example
 * @param multiplyAdds the multiply-adds of one example's forward pass
 */
public record NetworkSize(double parameters, double activations, double columns, double multiplyAdds)
        implements Serializable {
    private static final int PARAMETER_ARRAYS = 2;
    private static final int ACTIVATION_ARRAYS = 3;

    /** Returns the bytes for the gradient of a minibatch of so many examples. */
    public double trainingBytes(int batch) {
        return Float.BYTES * (PARAMETER_ARRAYS * parameters + batch * (ACTIVATION_ARRAYS * activations + columns));
    }

    /** Returns the bytes for evaluating a batch of so many examples with a separate copy of the network. */
    public double evaluationBytes(int batch) {
        return Float.BYTES * (PARAMETER_ARRAYS * parameters + batch * (activations + columns));
    }
}
