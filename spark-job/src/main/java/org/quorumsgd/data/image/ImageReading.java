package org.quorumsgd.data.image;

import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PixelOrder;

/**
 * Turns new images into the pixels that a trained model takes, as training did with its own: channel by channel, before normalisation.
 * Pictures of any size and colour are resized and converted.
 *
 * @param order the order of values in images that are plain pixels
 * @param brightest the largest mean pixel value that a picture may have. It is finite only for a model that was trained on another scale
 *     than that of pictures, such as 0 to 1.
 */
public record ImageReading(ImageShape shape, PixelOrder order, Decoding decoding, double brightest)
        implements Serializable {
    /** Training pixels that stay below this value, up to four standard deviations, are on another scale than 0 to 255. */
    private static final double OTHER_SCALE = 32;

    /**
     * @param extents the channels, height and width of the model's input
     * @param mean of each channel of the training images
     * @param deviation the standard deviation of each channel
     */
    public static ImageReading of(
            Configuration configuration, List<Integer> extents, List<Float> mean, List<Float> deviation) {
        DoubleUnaryOperator aboveMean = deviations -> IntStream.range(0, mean.size())
                .mapToDouble(channel -> mean.get(channel) + deviations * deviation.get(channel))
                .max()
                .orElse(Double.POSITIVE_INFINITY);
        return new ImageReading(
                new ImageShape(extents.get(0), extents.get(1), extents.get(2)),
                configuration.value(Keys.DATA_PIXEL_ORDER).orElse(PixelOrder.CHANNEL_FIRST),
                configuration.value(Keys.DATA_DECODING),
                aboveMean.applyAsDouble(4) < OTHER_SCALE ? aboveMean.applyAsDouble(8) : Double.POSITIVE_INFINITY);
    }

    /**
     * Decodes an image file.
     *
     * @param name says where the image is, for messages
     * @throws InvalidInputException if it is damaged or no image
     */
    public float[] ofFile(byte[] file, String name) {
        try {
            return onTrainedScale(PictureDecoder.decode(file, decoding).in(shape), name);
        } catch (IOException e) {
            throw invalid(name, e.getMessage(), PictureDecoder.EXPECTED);
        }
    }

    /** Reads the bytes of an image file, or one unsigned byte for each pixel. */
    public float[] ofBytes(byte[] bytes, String name) {
        boolean couldBePixels = bytes.length == shape.pixels();
        if (FileFormat.of(bytes).isPresent()) {
            try {
                return ofFile(bytes, name);
            } catch (InvalidInputException damaged) {
                if (!couldBePixels) { // else they only happen to begin as a file does
                    throw damaged;
                }
            }
        }
        if (!couldBePixels) {
            throw invalid(
                    name,
                    bytes.length + " bytes of an unknown format",
                    shape.pixels() + " pixels, or " + PictureDecoder.EXPECTED);
        }
        float[] values = new float[bytes.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = bytes[i] & 0xff;
        }
        return ofPixels(values, name);
    }

    /** Reads the fields of an image of Spark's image source. */
    public float[] ofOpenCv(int height, int width, int mode, byte[] data, String name) {
        try {
            return onTrainedScale(
                    Picture.ofOpenCv(height, width, mode, data, decoding).in(shape), name);
        } catch (IOException e) {
            throw invalid(name, e.getMessage(), "an image that Spark's image source could decode");
        }
    }

    /** Reads plain pixels. */
    public float[] ofPixels(float[] values, String name) {
        if (values.length != shape.pixels()) {
            throw invalid(name, values.length + " values", shape.pixels() + " values, for " + shape);
        }
        StoredImages stored = StoredImages.ofPixels(shape, order);
        float[] pixels = new float[values.length];
        for (int i = 0; i < values.length; i++) {
            if (!Float.isFinite(values[i])) {
                throw invalid(name, values[i] + " at place " + i, "finite numbers");
            }
            pixels[stored.place(i)] = values[i];
        }
        return pixels;
    }

    /**
     * Returns the given pixels of a file.
     *
     * @throws InvalidInputException if they are far brighter than those of training
     */
    public float[] onTrainedScale(float[] pixels, String name) {
        if (Double.isFinite(brightest)) {
            double mean = IntStream.range(0, pixels.length)
                    .mapToDouble(i -> pixels[i])
                    .average()
                    .orElse(0);
            if (mean > brightest) {
                throw invalid(
                        name,
                        "pixels from 0 to 255, with a mean of " + Math.round(mean),
                        "the far smaller values on which the model was trained; give the pixels as numbers on that scale");
            }
        }
        return pixels;
    }

    private static InvalidInputException invalid(String name, @Nullable String found, String expected) {
        return InvalidInputException.of("Invalid image " + name + ": " + found + " (expected " + expected + ")");
    }
}
