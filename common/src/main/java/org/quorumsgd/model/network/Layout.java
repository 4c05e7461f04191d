package org.quorumsgd.model.network;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Input;

/** Infers the shapes of a network node by node, and gives each array its place in the flat vectors. */
final class Layout {
    /** The length of the longest Java array. */
    private static final int LONGEST = Integer.MAX_VALUE - 8;

    private final Map<String, List<Integer>> shapes = new HashMap<>();
    private final Set<String> sparse = new HashSet<>();
    private final List<Layer> layers = new ArrayList<>();
    private double parameters;
    private double statistics;

    Layout(List<Input> inputs) {
        for (Input input : inputs) {
            if (input instanceof Input.Floats floats) {
                declare(input.name(), floats.shape());
            } else {
                int extent = input instanceof Input.Indices indices
                        ? indices.cardinality()
                        : ((Input.Sparse) input).dimension();
                declare(input.name(), List.of(extent));
                sparse.add(input.name());
            }
        }
    }

    /** @throws InvalidInputException if the node does not fit what it takes */
    void add(Node node) {
        try {
            place(node);
        } catch (Shapes.Mismatch e) {
            throw e.at(node.name());
        }
    }

    private void place(Node node) {
        Op op = node.op();
        Shapes.require(!node.inputs().isEmpty(), "no input", "at least one");
        for (String input : node.inputs()) {
            Shapes.require(shapes.containsKey(input), input, "the name of an input or of an earlier layer");
            Shapes.require(
                    sparse.contains(input) == op.takesEntries(),
                    input,
                    "indices or a sparse input for an embedding, and dense values for other layers");
        }
        List<List<Integer>> inputs = node.inputs().stream().map(this::shape).toList();
        List<Integer> shape = op.shape(inputs);
        Shapes.require(shape.stream().allMatch(extent -> extent >= 1), "an output of " + shape, "positive extents");
        List<ParameterSpec> placed = new ArrayList<>();
        for (ParameterSpec spec : op.parameters(inputs.get(0))) {
            if (spec.isStatistic()) {
                placed.add(spec.placed(node.name(), (int) statistics));
                statistics += Shapes.size(spec.shape());
            } else {
                placed.add(spec.placed(node.name(), (int) parameters));
                parameters += Shapes.size(spec.shape());
            }
        }
        declare(node.name(), shape);
        layers.add(new Layer(node.name(), op, node.inputs(), inputs, shape, List.copyOf(placed)));
    }

    private void declare(String name, List<Integer> shape) {
        if (shapes.put(name, shape) != null) {
            throw InvalidInputException.of("Invalid name of a layer or input: " + name + " (expected each name once)");
        }
    }

    List<Integer> shape(String name) {
        return Objects.requireNonNull(shapes.get(name), name);
    }

    /** @throws InvalidInputException if the parameters do not fit into one array */
    List<Layer> layers() {
        if (parameters + statistics > LONGEST) {
            throw InvalidInputException.of(String.format(
                    Locale.ROOT,
                    "Invalid network: %.0f parameters (expected at most %d)",
                    parameters + statistics,
                    LONGEST));
        }
        return List.copyOf(layers);
    }
}
