package org.quorumsgd.data.image;

import java.io.IOException;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PixelOrder;

/**
 * How the images of a source, as they are stored, come into one shape.
 *
 * @param isFile whether the bytes of an image are a PNG, JPEG, ... and not its pixels
 * @param order of the pixels where the bytes or numbers are those
 * @param isSizeAsked whether images of another size are resized, and not refused
 * @param isColourAsked whether images of other channels are converted, and not refused
 */
record StoredImages(ImageShape shape, boolean isFile, PixelOrder order, boolean isSizeAsked, boolean isColourAsked)
        implements Serializable {
    /** Pixels in the shape. */
    static StoredImages ofPixels(ImageShape shape, PixelOrder order) {
        return new StoredImages(shape, false, order, true, true);
    }

    /**
     * Pictures of any size.
     *
     * @param first says what is not asked for
     */
    static StoredImages ofPictures(Picture first, ImageExtents asked) {
        boolean isSizeAsked = asked.height() > 0 || asked.width() > 0;
        ImageShape shape = new ImageShape(
                asked.channels() > 0 ? asked.channels() : first.channels(),
                asked.height() > 0 ? asked.height() : first.height(),
                asked.width() > 0 ? asked.width() : first.width());
        return new StoredImages(shape, true, PixelOrder.CHANNEL_FIRST, isSizeAsked, asked.channels() > 0);
    }

    /** Writes a picture's pixels in the shape; says what is wrong with it, or null. */
    @Nullable
    String fit(Picture picture, byte[] target) {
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
        picture.into(shape, target);
        return null;
    }

    /** The same of an image's file. */
    @Nullable
    String fit(byte[] file, byte[] target) {
        try {
            return fit(Picture.decode(file), target);
        } catch (IOException e) {
            return e.getMessage() + " (expected a PNG, JPEG, GIF or BMP)";
        }
    }

    /** Where the pixel that is stored at a place belongs in the order of {@link ImageShape}. */
    int place(int stored) {
        return order == PixelOrder.CHANNEL_FIRST
                ? stored
                : stored % shape.channels() * shape.pixelsPerChannel() + stored / shape.channels();
    }
}
