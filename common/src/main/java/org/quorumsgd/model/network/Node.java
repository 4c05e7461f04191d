package org.quorumsgd.model.network;

import java.io.Serializable;
import java.util.List;

/**
 * One operation of a network, applied to the network's inputs or to the outputs of earlier nodes.
 *
 * @param name the name of the node's output, and the prefix of its parameters' names
 * @param inputs the names of what the operation takes
 */
public record Node(String name, Op op, List<String> inputs) implements Serializable {
    public Node {
        inputs = List.copyOf(inputs);
    }
}
