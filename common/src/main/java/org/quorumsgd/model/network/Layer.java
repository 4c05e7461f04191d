package org.quorumsgd.model.network;

import java.util.List;

/**
 * A node with everything that follows from its place in the network.
 *
 * @param inputs the names of what it takes
 * @param inputShapes their shapes for one example; an input of indices has [cardinality], a sparse input [dimension]
 * @param shape the shape of its output for one example
 * @param parameters its arrays, including running statistics, in the order of the flat vectors
 */
public record Layer(
        String name,
        Op op,
        List<String> inputs,
        List<List<Integer>> inputShapes,
        List<Integer> shape,
        List<ParameterSpec> parameters) {
    /** Returns the array with this name, such as {@code weight} or {@code bias}. */
    public ParameterSpec parameter(String array) {
        return parameters.stream()
                .filter(spec -> spec.name().equals(name + "." + array))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("The layer " + name + " has no " + array));
    }

    /** Returns the number of values in the output for one example. */
    public int size() {
        return (int) Shapes.size(shape);
    }
}
