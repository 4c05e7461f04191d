package org.quorumsgd.data.image;

import java.io.IOException;
import java.util.stream.IntStream;
import org.quorumsgd.config.Decoding;

/**
 * A decoded image of any size: unsigned values, row by row, with the channels of a pixel side by side.
 *
 * @param channels 1 for grey, or 3 for red, green and blue; one more for opacity, until the picture is {@link #flattened}
 * @param white the largest value, {@link #BYTE} or {@link #DEEP}
 */
@SuppressWarnings("ArrayRecordComponent") // pictures are never compared
record Picture(int height, int width, int channels, int white, char[] pixels) {
    static final int BYTE = 0xff;
    static final int DEEP = 0xffff;

    /** OpenCV, and so Spark's image source, numbers its types of unsigned bytes 0, 16 and 24 for 1, 3 and 4 channels. */
    private static final int OPENCV_TYPES = 8;

    /** A drawing whose values are all above this share of white would vanish on a white background. */
    private static final double NEARLY_WHITE = 0.94;

    /**
     * Returns an image as Spark's image source and OpenCV store it: blue, green, red and perhaps opacity.
     *
     * @param mode OpenCV's type
     * @throws IOException if these do not describe an image
     */
    static Picture ofOpenCv(int height, int width, int mode, byte[] data, Decoding decoding) throws IOException {
        int channels = mode / OPENCV_TYPES + 1;
        boolean isBytes = mode % OPENCV_TYPES == 0 && mode >= 0 && (channels == 1 || channels == 3 || channels == 4);
        if (!isBytes || height < 1 || width < 1 || (long) height * width * channels != data.length) {
            throw new IOException(
                    height + " x " + width + " pixels of OpenCV's type " + mode + " in " + data.length + " bytes");
        }
        char[] values = new char[data.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (char) (data[i] & 0xff);
        }
        Picture stored = new Picture(height, width, channels, BYTE, values);
        return channels == 1
                ? stored
                : (channels == 3 ? stored.ofChannels(2, 1, 0) : stored.ofChannels(2, 1, 0, 3)).flattened(decoding);
    }

    /** Returns the picture without its opacity. A viewer lays it on white, or on black if all that it shows is white. */
    Picture flattened(Decoding decoding) {
        if (channels % 2 == 1) {
            return this;
        }
        Picture flat = ofChannels(IntStream.range(0, channels - 1).toArray());
        if (decoding == Decoding.VIEWER) {
            long background = isWhiteDrawing() ? 0 : white;
            for (int i = 0; i < flat.pixels.length; i++) {
                long opacity = pixels[i / flat.channels * channels + flat.channels];
                flat.pixels[i] =
                        (char) ((flat.pixels[i] * opacity + background * (white - opacity) + white / 2) / white);
            }
        }
        return flat;
    }

    private boolean isWhiteDrawing() {
        boolean shows = false;
        for (int first = 0; first < pixels.length; first += channels) {
            for (int c = 0; c < channels - 1 && pixels[first + channels - 1] > 0; c++) {
                if (pixels[first + c] < NEARLY_WHITE * white) {
                    return false;
                }
                shows = true;
            }
        }
        return shows;
    }

    /** Returns the picture with one channel if its three channels are equal. */
    Picture greyIfColourless() {
        for (int i = 0; i < pixels.length; i += channels) {
            if (channels != 3 || pixels[i] != pixels[i + 1] || pixels[i] != pixels[i + 2]) {
                return this;
            }
        }
        return ofChannels(0);
    }

    /** Returns the picture turned and mirrored as an EXIF orientation from 1 to 8 asks. */
    Picture upright(int orientation) {
        if (orientation <= 1 || orientation > 8) {
            return this;
        }
        boolean transposed = orientation >= 5;
        boolean fromRight = orientation == 2 || orientation == 3 || orientation >= 7;
        boolean fromBottom = orientation == 3 || orientation == 4 || orientation == 6 || orientation == 7;
        char[] turned = new char[pixels.length];
        for (int y = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                int down = fromBottom ? height - 1 - y : y;
                int across = fromRight ? width - 1 - x : x;
                int target = transposed ? across * height + down : down * width + across;
                System.arraycopy(pixels, (y * width + x) * channels, turned, target * channels, channels);
            }
        }
        return new Picture(transposed ? width : height, transposed ? height : width, channels, white, turned);
    }

    private Picture ofChannels(int... wanted) {
        char[] chosen = new char[height * width * wanted.length];
        for (int i = 0; i < height * width; i++) {
            for (int channel = 0; channel < wanted.length; channel++) {
                chosen[i * wanted.length + channel] = pixels[i * channels + wanted[channel]];
            }
        }
        return new Picture(height, width, wanted.length, white, chosen);
    }

    /** Returns the picture in grey, by the weights of ITU-R BT.601. */
    private Picture grey() {
        char[] grey = new char[height * width];
        for (int i = 0; i < grey.length; i++) {
            grey[i] = (char) ((299 * pixels[3 * i] + 587 * pixels[3 * i + 1] + 114 * pixels[3 * i + 2] + 500) / 1000);
        }
        return new Picture(height, width, 1, white, grey);
    }

    /**
     * Returns the pixels in a shape, channel by channel, resized if the picture has another size. They run from 0 to 255: in whole numbers
     * for a picture of 8 bits, and with fractions for one of 16.
     */
    float[] in(ImageShape shape) {
        Picture source = channels == 3 && shape.channels() != 3 ? grey() : this;
        float[] target = new float[shape.pixels()];
        for (int channel = 0; channel < shape.channels(); channel++) {
            int first = channel % source.channels;
            double[] resized = Resizing.resize(
                    i -> source.pixels[i * source.channels + first], height, width, shape.height(), shape.width());
            int from = channel * shape.pixelsPerChannel();
            for (int i = 0; i < resized.length; i++) {
                target[from + i] = white == BYTE ? (float) Math.round(resized[i]) : (float) (resized[i] * BYTE / white);
            }
        }
        return target;
    }
}
