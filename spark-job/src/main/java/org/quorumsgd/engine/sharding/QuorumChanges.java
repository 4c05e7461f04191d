package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.compress.Change;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/**
 * The slices of the quorum variable that have changed little since the last round, or by a rounded move, each as a {@link Change}. An executor that still has the earlier value fetches those.
 *
 * @param base the {@link ShardedVector#id} of the earlier value
 * @param group that of the patches' blocks
 * @param holders the holder of each slice's patch, if it has one
 */
record QuorumChanges(String base, int group, Map<Integer, SliceBlocks.Holder> holders, Compression compression)
        implements Serializable {

    /** Lets the executors compare their slices, and leaves the patches with them. */
    static QuorumChanges between(
            ShardedVector before, ShardedVector now, int group, ShardTasks workers, Compression compression) {
        int tasks = workers.tasksFor(now.length());
        List<ShardTasks.Done<int[]>> done = workers.run("changes of the quorum", tasks, task -> {
            IntStream.Builder patched = IntStream.builder();
            try (SliceArrays arrays = SliceArrays.open()) {
                for (int slice = task; slice < Slices.count(now.length()); slice += tasks) {
                    if (leavePatch(before, now, group, slice, compression)) {
                        patched.add(slice);
                    }
                    arrays.reuse();
                }
            }
            return patched.build().toArray();
        });
        Map<Integer, SliceBlocks.Holder> holders = new HashMap<>();
        done.forEach(each -> IntStream.of(each.answer()).forEach(slice -> holders.put(slice, each.holder())));
        return new QuorumChanges(before.id(), group, holders, compression);
    }

    private static boolean leavePatch(
            ShardedVector before, ShardedVector now, int group, int slice, Compression compression) {
        Optional<Change> patch = Change.between(before.slice(slice), now.slice(slice), compression);
        patch.ifPresent(found -> SliceBlocks.write(new SliceId(group, slice), found.bytes()));
        return patch.isPresent();
    }

    /** Returns the new value on the heap, and leaves the earlier one as it is. */
    Vector fetch(ShardedVector now, Vector before) {
        float[] values = before.hostValues().clone();
        SliceFetching.read(IntStream.range(0, Slices.count(values.length))
                .mapToObj(slice -> wanted(now, values, slice))
                .toList());
        return HeapVector.owning(values);
    }

    /** Does the same from one file into another. */
    FileVector fetchFile(ShardedVector now, FileVector before) {
        return FileVector.filled(
                now.length(),
                file -> SliceFetching.readInTurn(IntStream.range(0, Slices.count(now.length()))
                        .mapToObj(slice -> wanted(now, before, file, slice))
                        .toList()));
    }

    private SliceFetching.Wanted wanted(ShardedVector now, FileVector before, FileVector file, int slice) {
        SliceBlocks.Holder holder = holders.get(slice);
        if (holder == null) {
            return now.wanted(slice, SliceReaders.into(file, slice));
        }
        return new SliceFetching.Wanted(holder, new SliceId(group, slice), data -> {
            float[] values = SpareArrays.FLOATS.take(Slices.length(now.length(), slice));
            before.read(slice * Slices.LENGTH, FloatBuffer.wrap(values));
            new Change(SliceReaders.bytesOf(data)).applyTo(values, 0, values.length, compression);
            file.write(slice * Slices.LENGTH, FloatBuffer.wrap(values));
            SpareArrays.FLOATS.giveBack(values);
        });
    }

    private SliceFetching.Wanted wanted(ShardedVector now, float[] values, int slice) {
        SliceBlocks.Holder holder = holders.get(slice);
        return holder == null
                ? now.wantedIn(values, slice)
                : new SliceFetching.Wanted(
                        holder,
                        new SliceId(group, slice),
                        data -> new Change(SliceReaders.bytesOf(data))
                                .applyTo(
                                        values,
                                        slice * Slices.LENGTH,
                                        Slices.length(values.length, slice),
                                        compression));
    }
}
