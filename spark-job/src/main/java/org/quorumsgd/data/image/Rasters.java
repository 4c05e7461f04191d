package org.quorumsgd.data.image;

import java.awt.color.ColorSpace;
import java.awt.image.BufferedImage;
import java.awt.image.ColorModel;
import java.awt.image.ComponentColorModel;
import java.awt.image.DataBuffer;
import java.awt.image.IndexColorModel;
import java.awt.image.Raster;
import java.io.IOException;
import org.quorumsgd.config.Decoding;

/** Takes the pixels out of the images that ImageIO returns. */
final class Rasters {
    private Rasters() {}

    /** @throws IOException if the image has values that no viewer would show */
    static Picture picture(BufferedImage image, Decoding decoding) throws IOException {
        ColorModel model = image.getColorModel();
        if (model instanceof IndexColorModel) {
            return converted(image).flattened(decoding).greyIfColourless();
        }
        ColorSpace space = model.getColorSpace();
        boolean isDeep = model.getComponentSize(0) > Byte.SIZE && decoding == Decoding.VIEWER;
        // Java's conversion would apply a gamma curve to grey, and round away the lower half of 16 bits.
        boolean isAsStored = model instanceof ComponentColorModel
                && image.getRaster().getNumBands() == model.getNumComponents()
                && (space.getType() == ColorSpace.TYPE_GRAY || (isDeep && space.getType() == ColorSpace.TYPE_RGB));
        return (isAsStored ? stored(image, isDeep) : converted(image)).flattened(decoding);
    }

    /** Returns the pixels in 8 bits of sRGB. */
    private static Picture converted(BufferedImage image) {
        int width = image.getWidth();
        int channels = image.getColorModel().hasAlpha() ? 4 : 3;
        char[] pixels = new char[image.getHeight() * width * channels];
        int[] row = new int[width * 3];
        for (int y = 0, next = 0; y < image.getHeight(); y++) {
            if (image.getType() == BufferedImage.TYPE_3BYTE_BGR) { // as most files are; this is several times faster
                for (int value : image.getRaster().getPixels(0, y, width, 1, row)) {
                    pixels[next++] = (char) value;
                }
                continue;
            }
            image.getRGB(0, y, width, 1, row, 0, width);
            for (int x = 0; x < width; x++) {
                int redFirst = Integer.rotateLeft(row[x], Byte.SIZE);
                for (int channel = 0; channel < channels; channel++) {
                    pixels[next++] = (char) ((redFirst >> (24 - Byte.SIZE * channel)) & 0xff);
                }
            }
        }
        return new Picture(image.getHeight(), width, channels, Picture.BYTE, pixels);
    }

    /** Returns the samples as they are stored, in 16 bits or in their upper 8. */
    private static Picture stored(BufferedImage image, boolean isDeep) throws IOException {
        image.coerceData(false);
        Raster raster = image.getRaster();
        int type = raster.getTransferType();
        int bits = Math.min(Short.SIZE, image.getColorModel().getComponentSize(0));
        boolean isFloat = type == DataBuffer.TYPE_FLOAT || type == DataBuffer.TYPE_DOUBLE;
        int black = type == DataBuffer.TYPE_SHORT ? Short.MIN_VALUE : 0;
        int range = isFloat ? 1 : (1 << bits) - 1;
        int white = isDeep || bits > Byte.SIZE ? Picture.DEEP : Picture.BYTE;
        int shift = isDeep || bits <= Byte.SIZE ? 0 : Byte.SIZE;
        float[] row = new float[image.getWidth() * raster.getNumBands()];
        char[] pixels = new char[image.getHeight() * row.length];
        for (int y = 0, next = 0; y < image.getHeight(); y++) {
            for (float value : raster.getPixels(0, y, image.getWidth(), 1, row)) {
                if (!(value >= black && value <= black + range)) {
                    throw new IOException("a pixel of " + value + ", outside " + black + " to " + (black + range));
                }
                pixels[next++] = (char) (Math.round((double) (value - black) * white / range) >> shift);
            }
        }
        return new Picture(image.getHeight(), image.getWidth(), raster.getNumBands(), white >> shift, pixels);
    }
}
