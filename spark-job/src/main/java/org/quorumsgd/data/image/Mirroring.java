package org.quorumsgd.data.image;

import java.util.stream.IntStream;

/**
 * Tests whether mirroring changes the class of images, as it does for arrows, text or traffic signs. Each image of a sample is given the class
 * of the most similar other one, as it is and mirrored. McNemar's test compares the two.
 */
final class Mirroring {
    private static final int SAMPLE = 500;
    private static final int LONGEST_SIDE = 32;

    /** In standard deviations. */
    private static final double SIGNIFICANT = 3;

    private Mirroring() {}

    static boolean keepsClasses(ImageSource source) {
        int size = Math.min(SAMPLE, source.size());
        ImageSamples sample = ImageSamples.stream(
                source,
                IntStream.range(0, size)
                        .map(i -> (int) ((long) i * source.size() / size))
                        .toArray());
        float[][] images = new float[size][];
        float[][] mirrored = new float[size][];
        Normalisation none = new Normalisation(new float[3], new float[] {1, 1, 1});
        float[] pixels = new float[source.shape().pixels()];
        for (int i = 0; i < size; i++) {
            sample.copyNormalised(i, none, pixels, 0);
            images[i] = pattern(pixels, source.shape(), false);
            mirrored[i] = pattern(pixels, source.shape(), true);
        }
        int lost = 0;
        int gained = 0;
        for (int i = 0; i < size; i++) {
            boolean isRight = sample.label(nearest(images[i], images, i)) == sample.label(i);
            boolean staysRight = sample.label(nearest(mirrored[i], images, i)) == sample.label(i);
            lost += isRight && !staysRight ? 1 : 0;
            gained += staysRight && !isRight ? 1 : 0;
        }
        return lost - gained <= SIGNIFICANT * Math.sqrt(lost + gained);
    }

    /** Returns a small grey image with the mean 0 and the norm 1, so that neither colour nor light decides. */
    private static float[] pattern(float[] pixels, ImageShape shape, boolean mirrors) {
        int height = Math.min(LONGEST_SIDE, shape.height());
        int width = Math.min(LONGEST_SIDE, shape.width());
        float[] grey = new float[height * width];
        for (int at = 0; at < pixels.length; at++) {
            int y = at / shape.width() % shape.height();
            int x = mirrors ? shape.width() - 1 - at % shape.width() : at % shape.width();
            grey[y * height / shape.height() * width + x * width / shape.width()] += pixels[at];
        }
        double mean = IntStream.range(0, grey.length).mapToDouble(i -> grey[i]).sum() / grey.length;
        IntStream.range(0, grey.length).forEach(i -> grey[i] -= (float) mean);
        float norm = (float) Math.max(Float.MIN_NORMAL, Math.sqrt(dot(grey, grey)));
        IntStream.range(0, grey.length).forEach(i -> grey[i] /= norm);
        return grey;
    }

    private static int nearest(float[] image, float[][] images, int own) {
        int best = own;
        double most = Double.NEGATIVE_INFINITY;
        for (int i = 0; i < images.length; i++) {
            double similarity = dot(image, images[i]);
            if (i != own && similarity > most) {
                best = i;
                most = similarity;
            }
        }
        return best;
    }

    private static double dot(float[] one, float[] other) {
        double sum = 0;
        for (int i = 0; i < one.length; i++) {
            sum += one[i] * other[i];
        }
        return sum;
    }
}
