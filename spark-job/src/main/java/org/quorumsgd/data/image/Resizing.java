package org.quorumsgd.data.image;

/**
 * Resizes one channel by a triangle filter, along one side after the other: bilinear interpolation where it grows, and a
 * weighted mean of all pixels that a new one covers where it shrinks. With s = old / new and r = max(s, 1) the new pixel i is
 * the mean of the old pixels j by the weights max(0, 1 - |(j + 1/2) - (i + 1/2) s| / r), over those that exist. In plain double
 * arithmetic, so that every machine gives the same bits; a size that stays changes nothing.
 */
final class Resizing {
    private Resizing() {}

    /** @param plane row by row */
    static double[] resize(double[] plane, int height, int width, int newHeight, int newWidth) {
        double[] rows = alongRows(plane, height, width, newWidth);
        double[] turned = alongRows(transposed(rows, height, newWidth), newWidth, height, newHeight);
        return transposed(turned, newWidth, newHeight);
    }

    private static double[] alongRows(double[] plane, int height, int width, int newWidth) {
        if (newWidth == width) {
            return plane;
        }
        double scale = (double) width / newWidth;
        double reach = Math.max(scale, 1);
        double[] resized = new double[height * newWidth];
        for (int x = 0; x < newWidth; x++) {
            double centre = (x + 0.5) * scale;
            int from = Math.max(0, (int) Math.floor(centre - reach));
            int to = Math.min(width, (int) Math.ceil(centre + reach));
            double total = 0;
            for (int j = from; j < to; j++) {
                double weight = Math.max(0, 1 - Math.abs(j + 0.5 - centre) / reach);
                total += weight;
                for (int y = 0; y < height; y++) {
                    resized[y * newWidth + x] += weight * plane[y * width + j];
                }
            }
            for (int y = 0; y < height; y++) {
                resized[y * newWidth + x] /= total;
            }
        }
        return resized;
    }

    private static double[] transposed(double[] plane, int height, int width) {
        double[] transposed = new double[plane.length];
        for (int y = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                transposed[x * height + y] = plane[y * width + x];
            }
        }
        return transposed;
    }
}
