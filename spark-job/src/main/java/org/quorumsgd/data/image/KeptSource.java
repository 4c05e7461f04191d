package org.quorumsgd.data.image;

import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataFingerprint;

/**
 * A source that each JVM reads once, for all its agents, checks and runs: the images stay there as long as memory allows. One
 * that would take more than a quarter of the heap is read anew, and only as far as it is asked for.
 *
 * @param id the same in all copies that travel
 */
record KeptSource(ImageSource source, long id) implements ImageSource {
    private static final int PART_OF_HEAP = 4;
    private static final AtomicLong SOURCES = new AtomicLong();
    private static final ConcurrentMap<Long, SoftReference<ImageSamples>> KEPT = new ConcurrentHashMap<>();
    /** Those with a bad image: who does not ask for it is not told of it. */
    private static final Set<Long> DAMAGED = ConcurrentHashMap.newKeySet();

    /** @param read all images of the source, where they have been read already */
    static KeptSource of(ImageSource source, @Nullable ImageSamples read) {
        KeptSource kept = new KeptSource(source, SOURCES.incrementAndGet());
        KEPT.values().removeIf(reference -> reference.get() == null);
        if (read != null) {
            KEPT.put(kept.id, new SoftReference<>(read));
        }
        return kept;
    }

    static boolean fits(long bytes) {
        return bytes <= Runtime.getRuntime().maxMemory() / PART_OF_HEAP;
    }

    /** All images; null where they are too many, or one cannot be read. */
    private @Nullable ImageSamples all() {
        if (DAMAGED.contains(id) || !fits(pixelBytes())) {
            return null;
        }
        try {
            return read();
        } catch (InvalidInputException e) {
            DAMAGED.add(id);
            return null;
        }
    }

    private @Nullable ImageSamples read() {
        ImageSamples[] all = new ImageSamples[1];
        KEPT.compute(id, (key, before) -> {
            all[0] = before == null ? null : before.get();
            if (before != null && all[0] != null) {
                return before;
            }
            all[0] = ImageSamples.stream(source, RowOrder.natural(size()));
            return new SoftReference<>(all[0]);
        });
        return all[0];
    }

    @Override
    public ImageSamples samples(int[] rows) {
        RowOrder.check(rows, size());
        ImageSamples all = all();
        return all == null ? ImageSamples.stream(source, rows) : all.select(rows);
    }

    @Override
    public void read(int[] rows, RowConsumer consumer) {
        RowOrder.check(rows, size());
        ImageSamples all = all();
        if (all == null) {
            source.read(rows, consumer);
        } else {
            all.hand(rows, consumer);
        }
    }

    @Override
    public void verify() {
        if (all() == null) {
            source.verify();
        }
    }

    @Override
    public ImageShape shape() {
        return source.shape();
    }

    @Override
    public PixelType pixelType() {
        return source.pixelType();
    }

    @Override
    public int classes() {
        return source.classes();
    }

    @Override
    public Classes labels() {
        return source.labels();
    }

    @Override
    public SortedLabels sortedLabels() {
        return source.sortedLabels();
    }

    @Override
    public Optional<String> path(int row) {
        return source.path(row);
    }

    @Override
    public int size() {
        return source.size();
    }

    @Override
    public List<DataFile> files() {
        return source.files();
    }

    @Override
    public List<DataFingerprint> fingerprints() {
        return source.fingerprints();
    }
}
