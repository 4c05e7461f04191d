package org.quorumsgd.engine.sharding;

import java.lang.ref.SoftReference;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Large arrays that are used again, since a new one has to be cleared and, where it lives for a round, moved by the garbage collector. That takes
 * the spare ones where it needs their room.
 *
 * @param <A> the type of the arrays
 */
final class SpareArrays<A> {
    static final SpareArrays<byte[]> BYTES = new SpareArrays<>(byte[]::new);
    static final SpareArrays<float[]> FLOATS = new SpareArrays<>(float[]::new);

    private final IntFunction<A> fresh;
    private final Map<Integer, Deque<SoftReference<A>>> byLength = new HashMap<>();

    private SpareArrays(IntFunction<A> fresh) {
        this.fresh = fresh;
    }

    /** With whatever values. */
    A take(int length) {
        synchronized (this) {
            for (Deque<SoftReference<A>> spare = ofLength(length); !spare.isEmpty(); ) {
                A array = spare.pop().get();
                if (array != null) {
                    return array;
                }
            }
        }
        return fresh.apply(length);
    }

    /** Nobody may use it any more. */
    synchronized void giveBack(A array) {
        ofLength(Array.getLength(array)).push(new SoftReference<>(array));
    }

    /** When a run ends. */
    static void dropAll() {
        BYTES.drop();
        FLOATS.drop();
    }

    private synchronized void drop() {
        byLength.clear();
    }

    private Deque<SoftReference<A>> ofLength(int length) {
        return byLength.computeIfAbsent(length, first -> new ArrayDeque<>());
    }
}
