package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.util.stream.Stream;
import org.quorumsgd.vector.StoredVector;

/** Says in which blocks of which executors a vector lies. It travels in place of the values, and any JVM of the application can read it. */
sealed interface HeldVector extends StoredVector, Serializable permits ShardedVector, ResidentVector {
    /** Returns the groups of blocks that must be kept for it. */
    Stream<Integer> groups();

    /** Frees it before its group, if all of it lies in this JVM. */
    void removeIfHere();
}
