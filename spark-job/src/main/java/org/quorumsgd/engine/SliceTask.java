package org.quorumsgd.engine;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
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

    /** @param origins of each vector of the result: where it first stands among the inputs followed by the result, or {@link #EMPTY} */
    record Made(List<Integer> origins, List<ExactSum> sums) implements Serializable {}

    @Override
    public Made apply(Integer task) {
        Made made = new Made(List.of(), List.of());
        for (int slice = task; slice < Slices.count(inputs.get(0).length()); slice += tasks) {
            IdentityHashMap<Vector, Vector> read = read(slice);
            List<Vector> slices = inputs.stream()
                    .map(input -> read.getOrDefault(input, input))
                    .toList();
            SliceFunction.Result result = function.apply(slice * Slices.LENGTH, slices);
            made = new Made(leave(slice, slices, result.vectors()), ExactSum.plus(made.sums, result.sums()));
            read.values().forEach(each -> SpareArrays.FLOATS.giveBack(each.hostValues()));
        }
        return made;
    }

    /** That slice of each input that has any; inputs that are the same vector are read once. */
    private IdentityHashMap<Vector, Vector> read(int slice) {
        IdentityHashMap<Vector, Vector> read = new IdentityHashMap<>();
        List<SliceBlocks.Wanted> wanted = new ArrayList<>();
        for (Vector input : inputs) {
            if (input.length() > 0 && !read.containsKey(input)) {
                float[] into = SpareArrays.FLOATS.take(Slices.length(input.length(), slice));
                wanted.add(((ShardedVector) input).wanted(slice, FloatBuffer.wrap(into)));
                read.put(input, HeapVector.owning(into));
            }
        }
        SliceBlocks.read(wanted);
        return read;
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
