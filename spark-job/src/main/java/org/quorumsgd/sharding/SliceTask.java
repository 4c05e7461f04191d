package org.quorumsgd.sharding;

import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/**
 * Applies a function to its share of the slices, one at a time, and leaves the new vectors' slices where it runs.
 *
 * @param inputs sharded, or of length 0
 * @param groups for the vectors of the result, by their places in it
 * @param tasks how many share the slices
 */
record SliceTask(List<Vector> inputs, SliceFunction function, List<Integer> groups, int tasks)
        implements Order.Work<Integer, SliceTask.Made> {
    static final int EMPTY = -1;

    /** Up to the inputs of 8 agents, the next slice is fetched ahead. More agents keep the link busy with one, and two would crowd the heap. */
    private static final int FEW_INPUTS = 23;

    /** @param origins of each vector of the result: where it first stands among the inputs followed by the result, or {@link #EMPTY} */
    record Made(List<Integer> origins, List<ExactSum> sums) implements Serializable {}

    @Override
    public Made apply(Integer task) {
        Made made = new Made(List.of(), List.of());
        int count = Slices.count(inputs.get(0).length());
        Deque<Gathering> requested = new ArrayDeque<>();
        try (SliceArrays arrays = SliceArrays.open()) {
            int next = task;
            for (int slice = task; slice < count; slice += tasks) {
                for (; next < count && requested.size() < (inputs.size() <= FEW_INPUTS ? 2 : 1); next += tasks) {
                    requested.add(gather(next));
                }
                Gathering current = requested.element();
                current.completion.run();
                SliceFunction.Result result = function.apply(slice * Slices.LENGTH, current.slices);
                made = new Made(
                        leave(slice, current.slices, result.vectors()), ExactSum.plus(made.sums, result.sums()));
                requested.remove().close();
                arrays.reuse();
            }
        } finally {
            requested.forEach(Gathering::close);
        }
        return made;
    }

    /** One slice of all inputs, which can be read once the completion has run. */
    private record Gathering(List<Vector> slices, Collection<GatheredSlice> distinct, Runnable completion) {
        void close() {
            distinct.forEach(GatheredSlice::close);
        }
    }

    /** Requests that slice of each input that has any; inputs that are the same vector are read once. */
    private Gathering gather(int slice) {
        IdentityHashMap<Vector, GatheredSlice> gathered = new IdentityHashMap<>();
        List<SliceBlocks.Wanted> wanted = new ArrayList<>();
        List<Vector> slices = new ArrayList<>();
        for (Vector input : inputs) {
            slices.add(input.length() == 0 ? input : request((ShardedVector) input, slice, gathered, wanted));
        }
        return new Gathering(slices, gathered.values(), SliceBlocks.request(wanted));
    }

    private static GatheredSlice request(
            ShardedVector vector,
            int slice,
            IdentityHashMap<Vector, GatheredSlice> gathered,
            List<SliceBlocks.Wanted> wanted) {
        GatheredSlice into = gathered.get(vector);
        if (into == null) {
            into = new GatheredSlice(Slices.length(vector.length(), slice));
            gathered.put(vector, into);
            wanted.add(vector.cheapest(slice, into, base -> request(base, slice, gathered, wanted)));
        }
        return into;
    }

    /** Writes those outputs that are new, and tells the origins of all. */
    private List<Integer> leave(int slice, List<Vector> slices, List<Vector> outputs) {
        IdentityHashMap<Vector, Integer> known = new IdentityHashMap<>();
        for (int i = 0; i < slices.size(); i++) {
            known.putIfAbsent(slices.get(i), i);
        }
        List<Integer> origins = new ArrayList<>();
        for (Vector output : outputs) {
            if (output.length() > 0 && known.putIfAbsent(output, slices.size() + origins.size()) == null) {
                ShardedVector.leaveSlice(groups.get(origins.size()), slice, output.hostValues());
            }
            origins.add(known.getOrDefault(output, EMPTY));
        }
        return origins;
    }
}
