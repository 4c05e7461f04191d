package org.quorumsgd.vector;

import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Where the long vectors of a run lie, and so where work on them is done. {@code what} is the work in words, for people who watch. */
public interface VectorStore {
    /** Whole, in this JVM. */
    VectorStore HEAP = new VectorStore() {
        @Override
        public SliceFunction.Result map(String what, List<Vector> inputs, SliceFunction function) {
            return function.apply(0, inputs);
        }

        @Override
        public <R> List<R> wholes(String what, List<WholeWork<R>> works) {
            return works.stream().map(Supplier::get).toList();
        }

        @Override
        public Vector hold(Vector vector) {
            return vector instanceof StoredVector ? vector.copy() : vector;
        }

        @Override
        public void keepOnly(Collection<Vector> needed) {}
    };

    /** Work that needs all values of the vectors that it refers to, and has a small result. */
    @FunctionalInterface
    interface WholeWork<R> extends Supplier<R>, Serializable {}

    /** Applies a function to all coordinates of vectors of this store, shape (n,), or but for the first of length 0 */
    SliceFunction.Result map(String what, List<Vector> inputs, SliceFunction function);

    /** Does it where there is room for a few whole vectors. */
    default <R> R whole(String what, WholeWork<R> work) {
        return wholes(what, List.of(work)).get(0);
    }

    /** Does the same with several works, which may run in different places at one time. */
    <R> List<R> wholes(String what, List<WholeWork<R>> works);

    /** A vector from elsewhere as one of this store. */
    Vector hold(Vector vector);

    /** Frees all others but the agents' own. */
    void keepOnly(Collection<Vector> needed);
}
