package org.quorumsgd.vector;

import java.io.Serializable;
import java.util.List;

/**
 * Work on vectors that treats each coordinate by itself and sums by {@link Slices#sum}: it gives the same bits on whole vectors as on
 * their slices one by one. Pure.
 */
@FunctionalInterface
public interface SliceFunction extends Serializable {
    /**
     * Does it on some of the coordinates.
     *
     * @param begin the first coordinate of a slice
     * @param inputs from there to the end of a slice, in this JVM and not to be written; those of length 0 as they are
     */
    Result apply(int begin, List<Vector> inputs);

    /**
     * What came of them.
     *
     * @param vectors as long as the inputs or of length 0; which of them is an input, or another of them, must not depend on values
     * @param sums over the coordinates
     */
    record Result(List<Vector> vectors, List<ExactSum> sums) {
        public static Result of(List<ExactSum> sums) {
            return new Result(List.of(), sums);
        }

        public double sum(int index) {
            return sums.get(index).value();
        }
    }
}
