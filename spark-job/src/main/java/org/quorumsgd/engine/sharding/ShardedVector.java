package org.quorumsgd.engine.sharding;

import java.lang.ref.WeakReference;
import java.nio.FloatBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;

/** A vector in slices, which may lie on several executors. */
final class ShardedVector implements HeldVector, FileVector.Source {
    private static final long serialVersionUID = 1L;

    private final int group;
    private final int member;
    private final int length;
    private final List<SliceBlocks.Holder> holders;

    private final @Nullable SlicePatches patches;
    private final boolean isRelayed;
    private transient @Nullable WeakReference<float[]> fetched;

    /**
     * @param group of vectors of one length that are freed together
     * @param member which of these it is
     * @param holders take the slices in turn
     */
    ShardedVector(int group, int member, int length, List<SliceBlocks.Holder> holders) {
        this(group, member, length, holders, null, false);
    }

    private ShardedVector(
            int group,
            int member,
            int length,
            List<SliceBlocks.Holder> holders,
            @Nullable SlicePatches patches,
            boolean isRelayed) {
        this.group = group;
        this.member = member;
        this.length = length;
        this.holders = holders;
        this.patches = patches;
        this.isRelayed = isRelayed;
    }

    /** Leaves all slices of a vector in this JVM. */
    static ShardedVector leave(int group, int member, Vector vector) {
        ShardedVector left = new ShardedVector(group, member, vector.length(), List.of(SliceBlocks.Holder.here()));
        if (SliceRoom.isInFiles()) {
            try (FileVector file = FileVector.of(vector)) {
                SliceFiles.here().adopt(left.block(0), file);
            }
            return left;
        }
        if (vector instanceof StoredVector stored) {
            stored.forSlices(0, 1, (values, slice) -> SliceBlocks.write(left.block(slice), FloatBuffer.wrap(values)));
            return left;
        }
        for (int slice = 0; slice < Slices.count(left.length); slice++) {
            SliceBlocks.write(left.block(slice), left.part(vector.hostValues(), slice));
        }
        return left;
    }

    /** Does the same for the only member of a group, which several tasks of this JVM may bring. */
    static synchronized ShardedVector leaveOnce(int group, Vector vector) {
        try (FileVector file =
                SliceFiles.here().adopted(new SliceId(group, 0)).orElseGet(() -> FileVector.of(vector))) {
            return leave(group, 0, file);
        }
    }

    /** Leaves one slice of the only member of a group in this JVM. */
    static void leaveSlice(int group, int slice, float[] values) {
        SliceBlocks.write(new SliceId(group, slice), FloatBuffer.wrap(values));
    }

    @Override
    public void removeIfHere() {
        if (holders.equals(List.of(SliceBlocks.Holder.here()))) {
            IntStream.range(0, Slices.count(length)).forEach(slice -> SliceBlocks.remove(block(slice)));
        }
    }

    /** Returns the same vector, whose holders also have these patches. */
    ShardedVector with(SlicePatches left) {
        return left.isEmpty() ? this : new ShardedVector(group, member, length, holders, left, false);
    }

    /** Returns the same vector of the driver, which executors pass on to each other if they want it {@link #inFile}. */
    ShardedVector relayed() {
        return new ShardedVector(group, member, length, holders, null, true);
    }

    @Override
    public Stream<Integer> groups() {
        return patches == null
                ? Stream.of(group)
                : Stream.concat(
                        Stream.of(group, patches.group()), patches.base().groups());
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public float[] slice(int slice) {
        float[] values = SliceArrays.take(Slices.length(length, slice));
        SliceFetching.read(List.of(wanted(slice, SliceReaders.floats(FloatBuffer.wrap(values)))));
        return values;
    }

    @Override
    public Vector copy() {
        return copyInto(new float[length]);
    }

    @Override
    public FileVector inFile() {
        return isRelayed && !holders.equals(List.of(SliceBlocks.Holder.here()))
                ? Relays.fetch(group, new ShardedVector(group, member, length, holders))
                : fromHolders();
    }

    private FileVector fromHolders() {
        return SliceFiles.here()
                .adopted(block(0))
                .orElseGet(() -> FileVector.filled(
                        length,
                        file -> SliceFetching.readInTurn(IntStream.range(0, Slices.count(length))
                                .mapToObj(slice -> wanted(slice, SliceReaders.into(file, slice)))
                                .toList())));
    }

    /** From all holders at once. */
    Vector copyInto(float[] values) {
        SliceFetching.read(IntStream.range(0, Slices.count(length))
                .mapToObj(slice -> wantedIn(values, slice))
                .toList());
        return HeapVector.owning(values);
    }

    /** Asks for one slice, into its place among all values. */
    SliceFetching.Wanted wantedIn(float[] values, int slice) {
        return wanted(slice, SliceReaders.floats(part(values, slice)));
    }

    @Nullable
    ShardedVector baseOfPatches() {
        return patches == null ? null : patches.base();
    }

    /** Returns a name that no other vector of the application has. */
    String id() {
        return block(0).block().name();
    }

    @Override
    public float[] hostValues() {
        float[] values = fetched == null ? null : fetched.get();
        if (values == null) {
            values = copy().hostValues();
            fetched = new WeakReference<>(values);
        }
        return values;
    }

    /** Asks for a slice's patch if it has one, and otherwise for its values. */
    SliceFetching.Wanted cheapest(int slice, GatheredSlice into, Function<ShardedVector, GatheredSlice> gatherBase) {
        if (patches == null || !patches.patched()[slice]) {
            return wanted(slice, into);
        }
        return new SliceFetching.Wanted(
                holder(slice),
                block(patches.group(), member, length, slice),
                into.asPatchOf(gatherBase.apply(patches.base())));
    }

    SliceFetching.Wanted wanted(int slice, SliceReaders.Reader into) {
        return new SliceFetching.Wanted(holder(slice), block(slice), into);
    }

    private SliceBlocks.Holder holder(int slice) {
        return holders.get(slice % holders.size());
    }

    private SliceId block(int slice) {
        return block(group, member, length, slice);
    }

    static SliceId block(int group, int member, int length, int slice) {
        return new SliceId(group, member * Slices.count(length) + slice);
    }

    private FloatBuffer part(float[] values, int slice) {
        return FloatBuffer.wrap(values, slice * Slices.LENGTH, Slices.length(length, slice));
    }
}
