package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.Origins;
import org.quorumsgd.vector.Piecewise;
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

    /** Up to the inputs of 8 agents, the next slice is fetched ahead. More agents keep the link busy with one, and two would crowd the heap. */
    private static final int FEW_INPUTS = 23;

    /** @param origins the {@link Origins} of the results */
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
                Made one = function instanceof Piecewise piecewise && SliceRoom.isInFiles()
                        ? stream(piecewise, slice, current.slices)
                        : compute(slice, current.slices);
                made = new Made(one.origins, ExactSum.plus(made.sums, one.sums));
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
        List<SliceFetching.Wanted> wanted = new ArrayList<>();
        List<Vector> slices = new ArrayList<>();
        for (Vector input : inputs) {
            slices.add(input.length() == 0 ? input : request((ShardedVector) input, slice, gathered, wanted));
        }
        return new Gathering(slices, gathered.values(), SliceFetching.request(wanted));
    }

    private static GatheredSlice request(
            ShardedVector vector,
            int slice,
            IdentityHashMap<Vector, GatheredSlice> gathered,
            List<SliceFetching.Wanted> wanted) {
        GatheredSlice into = gathered.get(vector);
        if (into == null) {
            into = new GatheredSlice(Slices.length(vector.length(), slice));
            gathered.put(vector, into);
            wanted.add(vector.cheapest(slice, into, base -> request(base, slice, gathered, wanted)));
        }
        return into;
    }

    private Made compute(int slice, List<Vector> slices) {
        SliceFunction.Result made = function.apply(slice * Slices.LENGTH, slices);
        return new Made(
                Origins.of(
                        slices,
                        made.vectors(),
                        (values, result) -> ShardedVector.leaveSlice(groups.get(result), slice, values.hostValues())),
                made.sums());
    }

    /** Writes each piece into its file while it is in the cache. */
    private Made stream(Piecewise piecewise, int slice, List<Vector> slices) {
        Map<Integer, SliceFiles.Writer> writers = new HashMap<>();
        try {
            Piecewise.Streamed made = piecewise.stream(
                    slice * Slices.LENGTH,
                    slices,
                    (result, begin, values) -> writers.computeIfAbsent(
                                    result,
                                    first -> SliceFiles.here()
                                            .writer(
                                                    new SliceId(groups.get(result), slice),
                                                    slices.get(0).length()))
                            .write(begin, FloatBuffer.wrap(values)));
            writers.values().forEach(SliceFiles.Writer::publish);
            return new Made(made.origins(), made.sums());
        } finally {
            writers.values().forEach(SliceFiles.Writer::close);
        }
    }
}
