package org.quorumsgd.model.network;

import java.io.Serializable;
import java.util.List;

/**
 * One array of a layer.
 *
 * @param name the node's name and the array's name in PyTorch, such as {@code fc1.weight}
 * @param shape the extents in row-major order
 * @param offset the position of its first value in the flat vector of parameters, or in that of statistics
 */
public record ParameterSpec(String name, List<Integer> shape, Kind kind, Initializer initializer, int offset)
        implements Serializable {
    /** How training treats an array. */
    public enum Kind {
        /** The array is trained, and weight decay and the L2 penalty apply to it. */
        WEIGHT,
        /** The array is trained without decay: a bias, or the scale or shift of a normalization. */
        OTHER,
        /** The array is a running statistic, which is kept in a flat vector of its own. */
        STATISTIC
    }

    public ParameterSpec {
        shape = List.copyOf(shape);
    }

    /** Returns an array that is not yet part of a node. */
    static ParameterSpec of(String array, Kind kind, Initializer initializer, Integer... shape) {
        return new ParameterSpec(array, List.of(shape), kind, initializer, 0);
    }

    ParameterSpec placed(String node, int at) {
        return new ParameterSpec(node + "." + name, shape, kind, initializer, at);
    }

    /** Returns the number of values. */
    public int length() {
        return shape.stream().reduce(1, Math::multiplyExact);
    }

    public boolean isStatistic() {
        return kind == Kind.STATISTIC;
    }
}
