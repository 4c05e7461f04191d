package org.quorumsgd.data.image;

import java.util.Arrays;
import org.quorumsgd.model.learning.RowOrder;

/**
 * The images and labels that one agent holds, as compact as in the source: one byte per pixel where the source has bytes, else a float.
 * Those of a source that is too large for the heap lie on the local disk. Positions 0 to size - 1 follow the order of the rows asked for.
 * Immutable.
 */
public final class ImageSamples {
    private final ImageShape shape;
    private final PixelType pixelType;
    private final PixelStore store;

    /** The number in the store of the image at each position. */
    private final int[] images;

    private final int[] labels;

    private ImageSamples(ImageShape shape, PixelType pixelType, PixelStore store, int[] images, int[] labels) {
        this.shape = shape;
        this.pixelType = pixelType;
        this.store = store;
        this.images = images;
        this.labels = labels;
    }

    /** Takes images of bytes with their labels, which nobody changes from here on. */
    static ImageSamples ofBytes(ImageShape shape, byte[][] images, int[] labels) {
        return new ImageSamples(
                shape,
                PixelType.UNSIGNED_BYTE,
                new PixelStore.OnHeap(images, new float[0][]),
                RowOrder.natural(labels.length),
                labels);
    }

    /** Reads the given rows, strictly ascending. */
    public static ImageSamples read(ImageSource source, int[] rows) {
        return source.samples(rows);
    }

    /** Reads distinct rows that may be in any order, and keeps that order. */
    public static ImageSamples readInOrder(ImageSource source, int[] rows) {
        int[] ascending = RowOrder.ascending(rows);
        return read(source, ascending)
                .select(Arrays.stream(rows)
                        .map(row -> Arrays.binarySearch(ascending, row))
                        .toArray());
    }

    /** Reads the given rows in one pass over the source's files. */
    static ImageSamples stream(ImageSource source, int[] rows) {
        int[] labels = new int[rows.length];
        PixelStore store = KeptSource.fits(source.pixelBytes())
                ? PixelStore.OnHeap.read(source, rows, labels)
                : PixelStore.OnDisk.read(source, rows, labels);
        return new ImageSamples(source.shape(), source.pixelType(), store, RowOrder.natural(rows.length), labels);
    }

    /** Returns the samples at the given positions, in that order; pixels are shared, not copied. */
    public ImageSamples select(int[] positions) {
        return new ImageSamples(
                shape,
                pixelType,
                store,
                Arrays.stream(positions).map(position -> images[position]).toArray(),
                labels(positions));
    }

    public ImageShape shape() {
        return shape;
    }

    public int size() {
        return labels.length;
    }

    public int label(int position) {
        return labels[position];
    }

    /** Returns the labels at the positions, in their order. */
    public int[] labels(int[] positions) {
        return Arrays.stream(positions).map(this::label).toArray();
    }

    /** Returns the bytes of pixels and labels. */
    public long bytes() {
        return (long) size() * (shape.pixels() * (long) pixelType.bytes() + Integer.BYTES);
    }

    /** Writes (x - mean) / standard deviation of the position's pixels, per channel, into target from offset on. */
    public void copyNormalised(int position, Normalisation normalisation, float[] target, int offset) {
        if (pixelType == PixelType.UNSIGNED_BYTE) {
            normalisation.apply(store.bytes(images[position]), target, offset);
        } else {
            normalisation.apply(store.floats(images[position]), target, offset);
        }
    }

    /** Hands over every sample with its position; the consumer must not write to the pixels. */
    public void forEach(RowConsumer consumer) {
        hand(RowOrder.natural(size()), consumer);
    }

    /** Hands over the samples at some positions. */
    public void hand(int[] positions, RowConsumer consumer) {
        for (int position : positions) {
            if (pixelType == PixelType.UNSIGNED_BYTE) {
                consumer.bytes(position, labels[position], store.bytes(images[position]));
            } else {
                consumer.floats(position, labels[position], store.floats(images[position]));
            }
        }
    }
}
