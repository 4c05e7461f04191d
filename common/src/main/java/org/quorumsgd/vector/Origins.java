package org.quorumsgd.vector;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;

/**
 * Tells which results of a {@link SliceFunction} are new vectors. A result's origin is its first position among the inputs followed by the results, or
 * -1 if it has no coordinates.
 */
public final class Origins {
    private static final int EMPTY = -1;

    private Origins() {}

    /** Returns the origins, and passes each new result on with its position among the results. */
    public static List<Integer> of(List<Vector> inputs, List<Vector> results, ObjIntConsumer<Vector> ifNew) {
        IdentityHashMap<Vector, Integer> known = new IdentityHashMap<>();
        for (int i = 0; i < inputs.size(); i++) {
            known.putIfAbsent(inputs.get(i), i);
        }
        List<Integer> origins = new ArrayList<>();
        for (Vector result : results) {
            if (result.length() > 0 && known.putIfAbsent(result, inputs.size() + origins.size()) == null) {
                ifNew.accept(result, origins.size());
            }
            origins.add(known.getOrDefault(result, EMPTY));
        }
        return origins;
    }

    /** Returns the results that have these origins. The function gives the new one at a position. */
    public static List<Vector> results(List<Integer> origins, List<Vector> inputs, IntFunction<Vector> newResult) {
        List<Vector> all = new ArrayList<>(inputs);
        for (int origin : origins) {
            if (origin == all.size()) {
                all.add(newResult.apply(origin - inputs.size()));
            } else {
                all.add(origin == EMPTY ? HeapVector.zeros(0) : all.get(origin));
            }
        }
        return List.copyOf(all.subList(inputs.size(), all.size()));
    }
}
