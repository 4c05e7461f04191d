package org.quorumsgd.data.image;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataFingerprint;

/**
 * One split of a data set: an ordered sequence of labelled images, rows 0 to size - 1. Opening a source has checked all that
 * can be told without its pixels; it holds no data itself and may be sent to another machine to be read there. Every
 * problem of a file is an {@link InvalidInputException} with one line that names the file, the value and what was expected.
 */
public interface ImageSource extends Serializable {
    ImageShape shape();

    PixelType pixelType();

    /** Labels are 0 to classes - 1. */
    int classes();

    /** What the files call them. */
    default Classes labels() {
        return Classes.numbered(classes());
    }

    int size();

    /** Returns the bytes of all pixels. */
    default long pixelBytes() {
        return (long) size() * shape().pixels() * pixelType().bytes();
    }

    /** Returns the path of a row's image, if each image is a file. */
    default Optional<String> path(int row) {
        return Optional.empty();
    }

    /** All files that the content depends on, in a fixed order. */
    List<DataFile> files();

    /** Whether and how the labels are sorted. */
    default SortedLabels sortedLabels() {
        return SortedLabels.NONE;
    }

    /** Of those files that opening the source has read whole. */
    default List<DataFingerprint> fingerprints() {
        return List.of();
    }

    /**
     * Hands over the wanted rows in one sequential pass. Memory is bounded by one image (for Parquet: one row group), besides
     * what the consumer keeps.
     *
     * @param rows strictly ascending, each from 0 to size - 1
     * @throws InvalidInputException with every problem of the wanted rows; rows may have been handed over before
     */
    void read(int[] rows, RowConsumer consumer);

    /** The wanted rows, strictly ascending, in memory. */
    default ImageSamples samples(int[] rows) {
        return ImageSamples.stream(this, rows);
    }

    /** Reads every row once and keeps none, so that every problem of the pixels and labels is found. */
    default void verify() {
        read(RowOrder.natural(size()), new RowConsumer() {
            @Override
            public void bytes(int row, int label, byte[] pixels) {}

            @Override
            public void floats(int row, int label, float[] pixels) {}
        });
    }
}
