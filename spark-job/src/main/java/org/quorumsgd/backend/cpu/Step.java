package org.quorumsgd.backend.cpu;

import org.apache.commons.rng.UniformRandomProvider;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.model.features.InputBatch;

/**
 * One layer as Java computes it, for a batch, example after example. A step runs the steps of its inputs, which no other step may use, and
 * works in their arrays where it can, so that a batch stays in the processor's cache.
 */
interface Step {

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

    /** Returns the number of outputs for one example. */
    int width();

    /** Returns the outputs, in an array that may be longer. The caller may change them in place. */
    float[] forward(Pass pass);

    /**
     * Writes the gradient of the parameters of this step and its inputs into their places in the flat vector.
     *
     * @param gradient d loss / d output; only a step that {@link #worksInPlace} may change it
     */
    void backward(Pass pass, float[] gradient, float[] parameterGradient);

    /** Returns whether the step changes its input's values and gradient in place. */
    default boolean worksInPlace() {
        return false;
    }

    /** Returns the array if it has room for so many values, and else a new one. */
    static float[] reserved(float[] array, int length) {
        return array.length < length ? new float[length] : array;
    }
}
