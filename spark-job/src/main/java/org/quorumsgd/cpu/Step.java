package org.quorumsgd.cpu;

import org.apache.commons.rng.UniformRandomProvider;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.features.InputBatch;

/** One layer as Java computes it, with its outputs and their gradients for a batch, example after example. */
abstract class Step {
    final int width;
    float[] output = new float[0];

    /** Holds d loss / d output once all steps that take the output have gone backward. */
    float[] gradient = new float[0];

    private boolean hasGradient;

    /**
     * What all steps of a pass share.
     *
     * @param random draws the dropout masks; null in evaluation
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares passes
    record Pass(
            InputBatch inputs,
            int size,
            float[] parameters,
            Kernels kernels,
            @Nullable UniformRandomProvider random) {}

    Step(int width) {
        this.width = width;
    }

    final void run(Pass pass) {
        if (output.length < pass.size() * width) {
            output = new float[pass.size() * width];
            gradient = new float[output.length];
        }
        hasGradient = false;
        forward(pass);
    }

    /** Computes the output. */
    abstract void forward(Pass pass);

    /** Writes the gradient of the step's own parameters into its place in the flat vector, and passes the gradient on to its inputs. */
    abstract void backward(Pass pass, float[] parameterGradient);

    /** Returns whether anything before this step is trained. */
    boolean needsGradient() {
        return true;
    }

    /** Adds one user's share of d loss / d output. */
    final void receive(float[] share, int size) {
        float[] sum = gradient;
        int n = size * width;
        if (hasGradient) {
            for (int j = 0; j < n; j++) {
                sum[j] += share[j];
            }
        } else {
            System.arraycopy(share, 0, sum, 0, n);
        }
        hasGradient = true;
    }
}
