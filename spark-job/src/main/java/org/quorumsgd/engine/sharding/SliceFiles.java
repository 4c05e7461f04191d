package org.quorumsgd.engine.sharding;

import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.spark.SparkEnv;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.storage.BlockManager;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.disk.FileRange;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.Slices;

/**
 * The slices of this JVM that lie in reused files. Other JVMs fetch them like any block. Each group has one real block as its anchor, and its files
 * are given back once Spark has removed that.
 */
final class SliceFiles {
    /** Single slices of a group share files of this length. */
    private static final int SHARED_LENGTH = 16 * Slices.LENGTH;

    /** Slices are numbered from 0, and {@link ObjectBlocks} from the top. */
    private static final int ANCHOR = Integer.MAX_VALUE / 2;

    private static @Nullable SliceFiles current;

    private final BlockManager manager;
    private final Map<Integer, Group> groups = new HashMap<>();
    private @Nullable Boolean usable;
    private boolean sweeps;

    /** Each is one user of its file. */
    private record Slot(FileVector file, int begin, int length, boolean ofWholeVector) {}

    private static final class Group {
        final Map<Integer, Slot> slots = new HashMap<>();
        final List<FileVector> shared = new ArrayList<>();
        int next;
    }

    private SliceFiles(BlockManager manager) {
        this.manager = manager;
    }

    /** Returns those of the application that runs in this JVM now. */
    static synchronized SliceFiles here() {
        BlockManager manager = SparkEnv.get().blockManager();
        if (current == null || current.manager != manager) {
            current = new SliceFiles(manager);
        }
        return current;
    }

    /** Returns whether slices may be put here. With {@code spark.io.encryption.enabled} they stay Spark's blocks, which it encrypts. */
    synchronized boolean isUsable() {
        if (usable == null) {
            usable = !manager.serializerManager().encryptionEnabled() && BlockServer.alsoServe(manager, this::open);
        }
        return usable;
    }

    /** Makes a vector's slices the blocks from {@code first} on, without a copy. */
    synchronized void adopt(SliceId first, FileVector vector) {
        for (int slice = 0; slice < Slices.count(vector.length()); slice++) {
            add(
                    new SliceId(first.group(), first.index() + slice),
                    new Slot(vector, slice * Slices.LENGTH, Slices.length(vector.length(), slice), true));
        }
    }

    void write(SliceId block, FloatBuffer values) {
        try (Writer writer = writer(block, values.remaining())) {
            writer.write(0, values);
            writer.publish();
        }
    }

    Writer writer(SliceId block, int length) {
        SliceBlocks.endIfCancelled();
        return new Writer(block, reserve(block.group(), length));
    }

    /** Fills one slice, which others can read once it is published. */
    final class Writer implements AutoCloseable {
        private final SliceId block;
        private final Slot slot;

        private Writer(SliceId block, Slot slot) {
            this.block = block;
            this.slot = slot;
        }

        void write(int begin, FloatBuffer values) {
            slot.file.write(slot.begin + begin, values);
        }

        void publish() {
            SliceBlocks.endIfCancelled();
            add(block, slot);
        }

        @Override
        public void close() {
            slot.file.close();
        }
    }

    private synchronized Slot reserve(int number, int length) {
        Group group = group(number);
        int begin = group.next;
        if (begin == 0) {
            group.shared.add(FileVector.unfilled(SHARED_LENGTH));
        }
        group.next = (begin + Slices.LENGTH) % SHARED_LENGTH;
        return new Slot(group.shared.get(group.shared.size() - 1).retain(), begin, length, false);
    }

    /** As with Spark's blocks, a repeated task leaves the first values in place. */
    private synchronized void add(SliceId block, Slot slot) {
        if (group(block.group()).slots.putIfAbsent(block.index(), slot) == null) {
            slot.file.retain();
        }
    }

    /** Returns a block, which the caller releases. */
    synchronized Optional<ManagedBuffer> open(SliceId block) {
        return slot(block).map(slot -> new FileRange(slot.file, slot.begin, slot.length));
    }

    /** Returns the adopted vector that a block belongs to. The caller closes it. */
    synchronized Optional<FileVector> adopted(SliceId block) {
        return slot(block).filter(Slot::ofWholeVector).map(slot -> slot.file.retain());
    }

    /** Returns whether the block was here. */
    synchronized boolean remove(SliceId block) {
        Optional<Slot> removed =
                Optional.ofNullable(groups.get(block.group())).map(group -> group.slots.remove(block.index()));
        removed.ifPresent(slot -> slot.file.close());
        return removed.isPresent();
    }

    private Optional<Slot> slot(SliceId block) {
        return Optional.ofNullable(groups.get(block.group())).map(group -> group.slots.get(block.index()));
    }

    private Group group(int number) {
        Group group = groups.get(number);
        if (group == null) {
            sweep();
            SliceBlocks.writeToDisk(new SliceId(number, ANCHOR), ByteBuffer.allocate(1));
            group = new Group();
            groups.put(number, group);
            if (!sweeps) {
                keepSweeping();
            }
        }
        return group;
    }

    private synchronized void keepSweeping() {
        sweep();
        sweeps = !groups.isEmpty();
        if (sweeps) {
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
                    .execute(this::keepSweeping);
        }
    }

    private void sweep() {
        Map.copyOf(groups).forEach((number, group) -> {
            if (manager.blockInfoManager()
                    .get(new SliceId(number, ANCHOR).block())
                    .isEmpty()) {
                groups.remove(number);
                group.slots.values().forEach(slot -> slot.file.close());
                group.shared.forEach(FileVector::close);
            }
        });
    }
}
