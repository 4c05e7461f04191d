package org.quorumsgd.model.features;

import java.io.Serializable;
import java.util.List;

/** A named, typed input of a network, described for one example. */
public sealed interface Input extends Serializable {
    /** The name of the dense input, of which a network has exactly one. */
    String DENSE = "input";

    String name();

    /** Returns the number of features in one example. */
    int size();

    /** Returns the dense one among the inputs. */
    static Floats dense(List<Input> inputs) {
        return inputs.stream()
                .filter(Floats.class::isInstance)
                .map(Floats.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /**
     * A dense tensor.
     *
     * @param shape [features] for a table's row, [channels, height, width] for an image
     */
    record Floats(String name, List<Integer> shape) implements Input {
        public Floats {
            shape = List.copyOf(shape);
        }

        @Override
        public int size() {
            return shape.stream().reduce(1, Math::multiplyExact);
        }
    }

    /** One index from 0 to {@code cardinality - 1}, or none. A batch holds it as {@link SparseRows} whose values are 1. */
    record Indices(String name, int cardinality) implements Input {
        @Override
        public int size() {
            return cardinality;
        }
    }

    /**
     * A vector of {@code dimension} values, most of which are 0. A batch holds it as {@link SparseRows}.
     *
     * @param groups the sizes of consecutive ranges of indices that belong together, such as the bins of one number
     */
    record Sparse(String name, int dimension, List<Integer> groups) implements Input {
        public Sparse {
            groups = List.copyOf(groups);
        }

        /** Makes an input whose indices are one group. */
        public Sparse(String name, int dimension) {
            this(name, dimension, List.of(dimension));
        }

        @Override
        public int size() {
            return dimension;
        }
    }
}
