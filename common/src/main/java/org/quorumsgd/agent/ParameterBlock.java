package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.List;

/**
 * One array of a model in its flat parameter vector, such as a layer's weights.
 *
 * @param name unique among the blocks of a model
 * @param length how many parameters
 * @param sparseRow for a large embedding, the length of its rows, of which a step updates only those that have a gradient; otherwise 0
 * @param shape its extents in row-major order, or only its length if they are not known
 */
public record ParameterBlock(String name, int length, Kind kind, int sparseRow, List<Integer> shape)
        implements Serializable {
    /** What decay tells apart. */
    public enum Kind {
        WEIGHT,
        /** A bias, a scale or shift of a norm, or what is not trained. */
        OTHER
    }

    /** Makes a block of unknown shape. */
    public ParameterBlock(String name, int length, Kind kind, int sparseRow) {
        this(name, length, kind, sparseRow, List.of(length));
    }

    /** Makes a block that every step updates as a whole. */
    public ParameterBlock(String name, int length, Kind kind) {
        this(name, length, kind, 0);
    }

    /** A block of weights. */
    public ParameterBlock(String name, int length) {
        this(name, length, Kind.WEIGHT);
    }
}
