package org.quorumsgd.engine.sharding;

import java.util.stream.Stream;
import org.apache.spark.storage.StorageLevel;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VersionedVector;

/** A {@link VersionedVector} that stays whole on its agent's heap, so that the next round need not copy it. */
record ResidentVector(int group, int agent, int length, SliceBlocks.Holder holder) implements HeldVector {

    /** Leaves a vector in this JVM if it is versioned and there is room, and returns whether that was so. */
    static boolean leave(int group, int agent, Vector vector) {
        long bytes = (long) vector.length() * Float.BYTES;
        boolean stays =
                vector instanceof VersionedVector && bytes <= ObjectBlocks.MOST_BYTES && SliceRoom.holds((int) bytes);
        if (stays) {
            ObjectBlocks.write(ObjectBlocks.id(group, agent), vector, StorageLevel.MEMORY_AND_DISK());
        }
        return stays;
    }

    /** Returns what a resident vector stands for, and any other as it is. */
    static Vector resolve(Vector vector) {
        return vector instanceof ResidentVector resident ? resident.value() : vector;
    }

    private Vector value() {
        return (Vector) ObjectBlocks.read(holder, ObjectBlocks.id(group, agent));
    }

    @Override
    public Vector copy() {
        return value().copy();
    }

    @Override
    public float[] slice(int slice) {
        return Slices.of(value(), slice);
    }

    @Override
    public Stream<Integer> groups() {
        return Stream.of(group);
    }

    @Override
    public void removeIfHere() {
        if (holder.equals(SliceBlocks.Holder.here())) {
            SliceBlocks.remove(ObjectBlocks.id(group, agent));
        }
    }
}
