package org.quorumsgd.backend.onnx;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The names of the tensors in an ONNX graph that hold a network's inputs, after preprocessing.
 *
 * @param dense floats of shape [batch, ...]
 * @param sparse the inputs of indices and the sparse inputs by name, each as one or more sets of entries that add up
 * @param offset floats of shape [batch, 1] that are added to the network's outputs, if there are any
 */
public record OnnxInputs(String dense, Map<String, List<Entries>> sparse, Optional<String> offset) {
    /**
     * K entries for each example. An unused entry has any valid index and the value 0.
     *
     * @param indices int64 of shape [batch, K], or [K] if all examples have the same indices
     * @param values floats of shape [batch, K]
     */
    public record Entries(String indices, String values) {}

    /** Returns the inputs of a network that has only the dense one. */
    static OnnxInputs of(String dense) {
        return new OnnxInputs(dense, Map.of(), Optional.empty());
    }
}
