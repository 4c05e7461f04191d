package org.quorumsgd.data.image;

import java.io.IOException;
import java.io.Serializable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PixelOrder;

/**
 * How the images of a source, as they are stored, come into one shape.
 *
 * @param decoding how pictures are decoded; null if the source holds plain pixels
 * @param order the order of plain pixels
 * @param first the size of the first image as it is stored
 * @param isDeep whether pictures have more than 8 bits, and so are handed over as floats
 * @param isSizeAsked whether pictures of another size are resized, and not rejected
 * @param isColourAsked whether pictures with other channels are converted, and not rejected
 */
record StoredImages(
        ImageShape shape,
        @Nullable Decoding decoding,
        PixelOrder order,
        ImageExtents first,
        boolean isDeep,
        boolean isSizeAsked,
        boolean isColourAsked)
        implements Serializable {
    /** Describes plain pixels in a shape. */
    static StoredImages ofPixels(ImageShape shape, PixelOrder order) {
        return new StoredImages(
                shape,
                null,
                order,
                new ImageExtents(shape.channels(), shape.height(), shape.width()),
                false,
                true,
                true);
    }

    /**
     * Describes pictures of any size.
     *
     * @param first decides what the settings leave open
     * @throws InvalidInputException if the shape is too large
     */
    static StoredImages ofPictures(Picture first, DataSettings settings) {
        ImageExtents asked = settings.extents();
        ImageExtents whole = new ImageExtents(
                asked.channels() > 0 ? asked.channels() : first.channels(),
                asked.height() > 0 ? asked.height() : first.height(),
                asked.width() > 0 ? asked.width() : first.width());
        ImageShape shape = whole.shape()
                .orElseThrow(() -> InvalidInputException.of(
                        "Invalid size of the first image: " + whole + " (expected " + ImageShape.BOUNDS + "; "
                                + Keys.DATA_HEIGHT.name() + " and " + Keys.DATA_WIDTH.name() + " resize all)"));
        return new StoredImages(
                shape,
                settings.decoding(),
                PixelOrder.CHANNEL_FIRST,
                new ImageExtents(first.channels(), first.height(), first.width()),
                first.white() == Picture.DEEP,
                asked.height() > 0 || asked.width() > 0,
                asked.channels() > 0);
    }

    /** Returns whether the bytes of an image are a PNG, JPEG, ... and not its pixels. */
    boolean isFile() {
        return decoding != null;
    }

    /** Hands over a picture's pixels in the shape. Returns what is wrong with the picture, or null. */
    @Nullable
    String hand(Picture picture, int row, int label, RowConsumer consumer) {
        boolean isSize = picture.height() == shape.height() && picture.width() == shape.width();
        if (!isSize && !isSizeAsked) {
            return picture.height() + " x " + picture.width() + " pixels (expected " + shape.height() + " x "
                    + shape.width() + " as the first image; " + Keys.DATA_HEIGHT.name() + " and "
                    + Keys.DATA_WIDTH.name() + " resize all)";
        }
        if (picture.channels() > shape.channels() && !isColourAsked) {
            return "in colour (expected grey as the first image; " + Keys.DATA_CHANNELS.name()
                    + " = 1 or 3 converts all)";
        }
        float[] pixels = picture.in(shape);
        if (isDeep) {
            consumer.floats(row, label, pixels);
        } else {
            byte[] bytes = new byte[pixels.length];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) Math.round(pixels[i]);
            }
            consumer.bytes(row, label, bytes);
        }
        return null;
    }

    /** Does the same for an image file. */
    @Nullable
    String hand(byte[] file, int row, int label, RowConsumer consumer) {
        try {
            return hand(PictureDecoder.decode(file, Objects.requireNonNull(decoding)), row, label, consumer);
        } catch (IOException e) {
            return e.getMessage() + " (expected " + PictureDecoder.EXPECTED + ")";
        }
    }

    /** Returns where the pixel that is stored at a place belongs in the order of {@link ImageShape}. */
    int place(int stored) {
        return order == PixelOrder.CHANNEL_FIRST
                ? stored
                : stored % shape.channels() * shape.pixelsPerChannel() + stored / shape.channels();
    }
}
