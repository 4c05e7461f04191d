package org.quorumsgd.data.image;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;

/**
 * Resizes one channel by a triangle filter, along one side after the other: bilinear interpolation where it grows, and a
 * weighted mean of all pixels that a new one covers where it shrinks. With s = old / new and r = max(s, 1) the new pixel i is
 * the mean of the old pixels j by the weights max(0, 1 - |(j + 1/2) - (i + 1/2) s| / r), over those that exist. In plain double
 * arithmetic, so that every machine gives the same bits; a size that stays changes nothing.
 */
final class Resizing {
    private Resizing() {}

    /** @param plane gives the pixels, row by row */
    static double[] resize(IntToDoubleFunction plane, int height, int width, int newHeight, int newWidth) {
        double[] columns = transposed(alongRows(plane, height, width, newWidth), height, newWidth);
        return transposed(alongRows(i -> columns[i], newWidth, height, newHeight), newWidth, newHeight);
    }

    private static double[] alongRows(IntToDoubleFunction plane, int height, int width, int newWidth) {
        double[] resized = new double[height * newWidth];
        if (newWidth == width) {
            Arrays.setAll(resized, plane);
            return resized;
        }
        double scale = (double) width / newWidth;
        double reach = Math.max(scale, 1);
        for (int x = 0; x < newWidth; x++) {
            double centre = (x + 0.5) * scale;
            int from = Math.max(0, (int) Math.floor(centre - reach));
            double[] weights = new double[Math.min(width, (int) Math.ceil(centre + reach)) - from];
            double total = 0;
            for (int j = 0; j < weights.length; j++) {
                weights[j] = Math.max(0, 1 - Math.abs(from + j + 0.5 - centre) / reach);
                total += weights[j];
            }
            for (int y = 0; y < height; y++) {
                double sum = 0;
                for (int j = 0; j < weights.length; j++) {
                    sum += weights[j] * plane.applyAsDouble(y * width + from + j);
                }
                resized[y * newWidth + x] = sum / total;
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
