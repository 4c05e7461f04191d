package org.quorumsgd.data.image;

import java.awt.image.BufferedImage;
import java.awt.image.IndexColorModel;
import java.awt.image.Raster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Iterator;
import javax.imageio.ImageIO;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStream;

/**
 * A decoded image of any size: unsigned bytes, row by row, the channels of a pixel side by side.
 *
 * @param channels 1 for grey, or 3 for red, green and blue
 */
record Picture(int height, int width, int channels, byte[] pixels) {
    static {
        ImageIO.setUseCache(false);
    }

    /** What OpenCV, and so Spark's image source, calls unsigned bytes of 1, 3 and 4 channels. */
    private static final int OPENCV_TYPES = 8;

    /** Above any camera's, and above what formats pack into a byte: a header may claim more than there is memory. */
    private static final int MOST_PIXELS = 200_000_000;

    private static final int MOST_PIXELS_A_BYTE = 10_000;
    private static final int[] GREY = {0};
    private static final int[] FROM_BLUE_GREEN_RED = {2, 1, 0};

    /** Whether the bytes begin as a file of PNG, JPEG, GIF or BMP does. */
    static boolean isEncoded(byte[] bytes) {
        return startsWith(bytes, 0x89, 'P', 'N', 'G', '\r', '\n', 0x1a, '\n')
                || startsWith(bytes, 0xff, 0xd8, 0xff)
                || startsWith(bytes, 'G', 'I', 'F', '8')
                || startsWith(bytes, 'B', 'M') && bytes.length > 54;
    }

    private static boolean startsWith(byte[] bytes, int... start) {
        for (int i = 0; i < start.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xff) != start[i]) {
                return false;
            }
        }
        return true;
    }

    /**
     * Decodes a file of PNG, JPEG, GIF or BMP. Transparency is dropped; of 16 bits the upper 8 are kept.
     *
     * @throws IOException saying what is wrong with it
     */
    static Picture decode(byte[] encoded) throws IOException {
        BufferedImage image;
        try (ImageInputStream in = ImageIO.createImageInputStream(new ByteArrayInputStream(encoded))) {
            Iterator<ImageReader> readers = ImageIO.getImageReaders(in);
            if (!readers.hasNext()) {
                throw new IOException("no PNG, JPEG, GIF or BMP");
            }
            ImageReader reader = readers.next();
            reader.setInput(in, true, true);
            long pixels = (long) reader.getWidth(0) * reader.getHeight(0);
            if (pixels > MOST_PIXELS || pixels / MOST_PIXELS_A_BYTE > encoded.length) {
                throw new IOException(
                        reader.getHeight(0) + " x " + reader.getWidth(0) + " pixels in " + encoded.length + " bytes");
            }
            image = reader.read(0);
            reader.dispose();
        } catch (RuntimeException damaged) { // the decoders' way to say so
            throw new IOException(String.valueOf(damaged.getMessage()), damaged);
        }
        int bands = image.getRaster().getNumBands();
        boolean isGrey = bands <= 2 && !(image.getColorModel() instanceof IndexColorModel);
        return isGrey ? grey(image) : colour(image);
    }

    /** As stored: colour conversion would apply a gamma curve. */
    private static Picture grey(BufferedImage image) {
        Raster raster = image.getRaster();
        int shift = Math.max(0, raster.getSampleModel().getSampleSize(0) - 8);
        int[] samples = raster.getSamples(0, 0, image.getWidth(), image.getHeight(), 0, (int[]) null);
        byte[] pixels = new byte[samples.length];
        for (int i = 0; i < samples.length; i++) {
            pixels[i] = (byte) (samples[i] >> shift);
        }
        return new Picture(image.getHeight(), image.getWidth(), 1, pixels);
    }

    private static Picture colour(BufferedImage image) {
        int[] colours = image.getRGB(0, 0, image.getWidth(), image.getHeight(), null, 0, image.getWidth());
        byte[] pixels = new byte[3 * colours.length];
        boolean isGrey = image.getColorModel() instanceof IndexColorModel;
        for (int i = 0; i < colours.length; i++) {
            for (int channel = 0; channel < 3; channel++) {
                pixels[3 * i + channel] = (byte) (colours[i] >> (16 - 8 * channel));
            }
            isGrey &= pixels[3 * i] == pixels[3 * i + 1] && pixels[3 * i] == pixels[3 * i + 2];
        }
        Picture picture = new Picture(image.getHeight(), image.getWidth(), 3, pixels);
        return isGrey ? picture.ofChannels(GREY) : picture;
    }

    /**
     * An image as Spark's image source and OpenCV keep it: blue before green before red.
     *
     * @param mode OpenCV's type
     * @throws IOException saying what is wrong with it
     */
    static Picture ofOpenCv(int height, int width, int mode, byte[] data) throws IOException {
        int channels = mode / OPENCV_TYPES + 1;
        boolean isBytes = mode % OPENCV_TYPES == 0 && mode >= 0 && (channels == 1 || channels == 3 || channels == 4);
        if (!isBytes || (long) height * width * channels != data.length) {
            throw new IOException(
                    height + " x " + width + " pixels of OpenCV's type " + mode + " in " + data.length + " bytes");
        }
        Picture picture = new Picture(height, width, channels, data);
        return channels == 1 ? picture : picture.ofChannels(FROM_BLUE_GREEN_RED);
    }

    private Picture ofChannels(int[] wanted) {
        byte[] chosen = new byte[height * width * wanted.length];
        for (int i = 0; i < height * width; i++) {
            for (int channel = 0; channel < wanted.length; channel++) {
                chosen[i * wanted.length + channel] = pixels[i * channels + wanted[channel]];
            }
        }
        return new Picture(height, width, wanted.length, chosen);
    }

    /** In grey by the weights of ITU-R BT.601, or with grey in all three channels. */
    private Picture in(int wantedChannels) {
        if (wantedChannels == channels) {
            return this;
        }
        if (channels == 1) {
            return ofChannels(new int[wantedChannels]);
        }
        byte[] grey = new byte[height * width];
        for (int i = 0; i < grey.length; i++) {
            int red = pixels[3 * i] & 0xff;
            int green = pixels[3 * i + 1] & 0xff;
            int blue = pixels[3 * i + 2] & 0xff;
            grey[i] = (byte) ((299 * red + 587 * green + 114 * blue + 500) / 1000);
        }
        return new Picture(height, width, 1, grey);
    }

    /** Writes the image in the shape and its order, channel by channel; resized where it has another size. */
    void into(ImageShape shape, byte[] target) {
        Picture fitting = in(shape.channels());
        for (int channel = 0; channel < shape.channels(); channel++) {
            double[] plane = new double[height * width];
            for (int i = 0; i < plane.length; i++) {
                plane[i] = fitting.pixels[i * shape.channels() + channel] & 0xff;
            }
            double[] resized = Resizing.resize(plane, height, width, shape.height(), shape.width());
            int from = channel * shape.pixelsPerChannel();
            for (int i = 0; i < resized.length; i++) {
                target[from + i] = (byte) Math.round(resized[i]);
            }
        }
    }
}
