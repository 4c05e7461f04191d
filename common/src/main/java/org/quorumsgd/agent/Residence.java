package org.quorumsgd.agent;

import java.util.List;
import java.util.Optional;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * The memory where an agent's vectors are while it computes. A state comes from host memory and what a round makes of it leaves to host
 * memory, so whatever keeps, sends or asks agents knows host memory alone. Used by one thread at a time.
 */
public interface Residence {
    /** Host memory itself: nothing moves. */
    Residence HOST = new Residence() {
        @Override
        public AgentState arrive(AgentState state) {
            return state;
        }

        @Override
        public AgentState leave(AgentState next) {
            return next;
        }

        @Override
        public long crossedBytes() {
            return 0;
        }
    };

    /**
     * The state with vectors of this memory; nothing is copied if it is the very state that left last. It stays the residence's,
     * which frees it when another state arrives or leaves; not to be written to.
     */
    AgentState arrive(AgentState state);

    /**
     * The state with vectors of host memory; a vector that it shares with the one that arrived is not copied.
     *
     * @param next with vectors of this memory, which are the residence's from now on
     */
    AgentState leave(AgentState next);

    /** Does the same, but may keep some vectors here alone. Such a state is valid until the next one arrives or leaves. */
    default AgentState leave(AgentState next, Leaving what) {
        return leave(next);
    }

    /** Returns a vector of the arrived state for the steps to write: a copy, or the vector itself if its values are safe elsewhere. */
    default Vector writable(Vector arrived) {
        return arrived.copy();
    }

    /** Does the same, and replaces its values. */
    default Vector overwritten(Vector arrived, Vector values) {
        return copyLike(arrived, values);
    }

    /** Returns values in a new vector of this memory, of which {@code kind} is one. */
    default Vector copyLike(Vector kind, Vector values) {
        if (kind instanceof HeapVector && values instanceof HeapVector) {
            return values.copy();
        }
        Vector copy = kind.copy();
        copy.assign(values);
        return copy;
    }

    /** Returns the values of a vector of this memory, to be read by slices until the next state arrives. */
    default Vector readable(Vector vector) {
        return HeapVector.owning(vector.hostValues());
    }

    /** Returns whether its vectors compute norms and distances in double precision, at least where single precision would overflow. */
    default boolean sumsInDoublePrecision() {
        return false;
    }

    /** Returns true only if a vector of this memory is finite, and that is cheaper to find out than a distance. */
    default boolean isPlainlyFinite(Vector vector) {
        return false;
    }

    /** Waits until all work that was sent to this memory is done. */
    default void awaitDevice() {}

    /** Marks the end of the moves that follow {@link #arrive}. */
    default void beginSteps() {}

    /** Marks the beginning of the moves that end with {@link #leave}. */
    default void endSteps() {}

    /** Returns the time that those moves took since this was last asked, or 0 if it is not measured. */
    default double movingSeconds() {
        return 0;
    }

    /** Updates vectors for a gradient. A residence that knows parameters without a gradient may leave those as they are. */
    default void update(Vector gradient, List<Vector> updated, Runnable update) {
        update.run();
    }

    /** Does the same for an update that must leave the unused {@link ParameterBlock#sparseRow rows of large embeddings} as they are. */
    default void updateSparsely(Vector gradient, List<ParameterBlock> blocks, List<Vector> updated, Runnable update) {
        update(gradient, updated, update);
    }

    /** Tells an optimiser in this memory that an exchange has set the position. It may move it back within its bounds. */
    default void follow(Vector position) {}

    /** Begins the sums of a round, if reading a number would wait for a device or another process. */
    default Optional<StepSums> beginSums() {
        return Optional.empty();
    }

    /** Returns the model's own numbers over the steps since this was last asked. */
    default NamedMeans notes() {
        return NamedMeans.NONE;
    }

    /** Bytes that have crossed between this memory and the host's for the agent's rounds since this was last asked. */
    long crossedBytes();
}
