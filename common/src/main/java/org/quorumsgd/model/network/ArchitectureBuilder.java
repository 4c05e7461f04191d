package org.quorumsgd.model.network;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorumsgd.model.features.Input;

/** Builds an {@link Architecture} node by node. Each method that adds a node returns its name, which later nodes take as an input. */
public final class ArchitectureBuilder {
    private final List<Input> inputs;
    private final Layout layout;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Integer> counts = new HashMap<>();

    ArchitectureBuilder(List<Input> inputs) {
        this.inputs = List.copyOf(inputs);
        this.layout = new Layout(inputs);
    }

    /** Adds a node that is named after its operation and numbered from 1: {@code fc1}, {@code conv1}, {@code bn1}, {@code dropout1}. */
    public String add(Op op, String... from) {
        String kind = switch (ArchitectureJson.typeName(op.getClass())) {
            case "linear" -> "fc";
            case "conv2d" -> "conv";
            case "batch_norm" -> "bn";
            default -> ArchitectureJson.typeName(op.getClass());
        };
        return add(kind + counts.merge(kind, 1, Integer::sum), op, List.of(from));
    }

    /** Adds a node with this name. */
    public String add(String name, Op op, List<String> from) {
        Node node = new Node(name, op, from);
        layout.add(node);
        nodes.add(node);
        return name;
    }

    /** Adds dropout, unless its probability is 0. */
    public String dropout(double probability, String from) {
        return probability == 0 ? from : add(new Op.Dropout(probability), from);
    }

    /** Makes a vector of an input or of a node's output, unless it is one. */
    public String flatten(String from) {
        return shape(from).size() == 1 ? from : add(new Op.Flatten(), from);
    }

    /** Returns the shape of an input or of a node's output for one example. */
    public List<Integer> shape(String name) {
        return layout.shape(name);
    }

    /** Returns the features or channels of an input or of a node's output. */
    public int width(String name) {
        return shape(name).get(0);
    }

    /** Returns the network whose output is that of the last node. */
    public Architecture build() {
        return new Architecture(inputs, nodes);
    }
}
