package org.quorumsgd.data.image;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;

/**
 * Random changes of training images that keep their labels. An image is padded by P pixels of 0 on each side, the channel's
 * mean once images are normalised, and a window of its own size is cut at offset (dy, dx), each uniform on -P .. P. Then, if at
 * all, the window is mirrored left to right with probability 1/2. Then each value x becomes c x + b, with the contrast c uniform on 1 - J .. 1 + J and the brightness b
 * uniform on -J .. J. Last, a square around a uniformly drawn pixel is set to 0 (Cutout, DeVries and Taylor 2017).
 *
 * @param cropPadding P, in pixels; 0 shifts no image
 * @param jitter J
 * @param erase the side of the square as a share of the image's smaller side
 * @param multipliers a factor on P, J and the square's side for each agent; none if all agents are equal
 */
public record Augmentation(int cropPadding, Flip flip, double jitter, double erase, List<Double> multipliers)
        implements Serializable {
    public static final Augmentation NONE = new Augmentation(0, Flip.NONE);

    public Augmentation {
        multipliers = List.copyOf(multipliers);
    }

    /** Makes an augmentation that only shifts and mirrors. */
    public Augmentation(int cropPadding, Flip flip) {
        this(cropPadding, flip, 0, 0, List.of());
    }

    /** Whether images are mirrored at random. */
    public enum Flip {
        NONE,
        LEFT_RIGHT
    }

    /** @throws InvalidInputException when a shift could leave nothing of an image */
    public static Augmentation of(Configuration configuration, ImageShape shape) {
        int padding = configuration.value(Keys.DATA_CROP_PADDING);
        Problems problems = new Problems();
        if (padding < 0 || padding >= shape.smallerSide()) {
            problems.invalid(
                    Keys.DATA_CROP_PADDING.name(),
                    padding,
                    "at least 0 and less than " + shape.smallerSide() + ", the smaller side of " + shape);
        }
        problems.throwIfAny();
        Augmentation all = new Augmentation(
                padding,
                configuration.value(Keys.DATA_FLIP) ? Flip.LEFT_RIGHT : Flip.NONE,
                configuration.value(Keys.DATA_JITTER),
                configuration.value(Keys.DATA_ERASE),
                configuration.value(Keys.DATA_AUGMENTATION_MULTIPLIERS));
        if (IntStream.range(0, all.multipliers.size())
                .mapToObj(all::ofAgent)
                .anyMatch(own -> own.cropPadding >= shape.smallerSide() || own.jitter > 1 || own.erase > 1)) {
            problems.invalid(
                    Keys.DATA_AUGMENTATION_MULTIPLIERS.name(),
                    all.multipliers,
                    "factors that keep crop-padding below " + shape.smallerSide() + ", and erase and jitter at most 1");
        }
        problems.throwIfAny();
        return all;
    }

    /** Returns the augmentation of one agent, with its multiplier applied. */
    public Augmentation ofAgent(int agent) {
        if (multipliers.isEmpty()) {
            return this;
        }
        double factor = multipliers.get(agent);
        return new Augmentation(
                (int) Math.min(Integer.MAX_VALUE, Math.round(factor * cropPadding)),
                flip,
                factor * jitter,
                factor * erase,
                List.of());
    }

    /**
     * Changes images in place.
     *
     * @param images normalised, one behind another, each in the order of {@link ImageShape}
     * @param random a stream for these images alone; shifts and flips draw three numbers for each image in turn, used or not, so that neither
     *     setting changes what the other does. Jitter and erasing draw theirs afterwards
     */
    public void apply(float[] images, ImageShape shape, UniformRandomProvider random) {
        for (int offset = 0;
                offset < images.length && (cropPadding > 0 || flip != Flip.NONE);
                offset += shape.pixels()) {
            int down = random.nextInt(2 * cropPadding + 1) - cropPadding;
            int right = random.nextInt(2 * cropPadding + 1) - cropPadding;
            boolean mirrored = random.nextBoolean() && flip == Flip.LEFT_RIGHT;
            cut(images, offset, shape, down, right, mirrored);
        }
        for (int offset = 0; offset < images.length && jitter > 0; offset += shape.pixels()) {
            float contrast = (float) (1 + jitter * (2 * random.nextDouble() - 1));
            float brightness = (float) (jitter * (2 * random.nextDouble() - 1));
            for (int i = offset; i < offset + shape.pixels(); i++) {
                images[i] = contrast * images[i] + brightness;
            }
        }
        int side = (int) Math.round(erase * shape.smallerSide());
        for (int offset = 0; offset < images.length && side > 0; offset += shape.pixels()) {
            erase(
                    images,
                    offset,
                    shape,
                    random.nextInt(shape.height()) - side / 2,
                    random.nextInt(shape.width()) - side / 2,
                    side);
        }
    }

    private static void erase(float[] images, int offset, ImageShape shape, int top, int left, int side) {
        for (int channel = 0; channel < shape.channels(); channel++) {
            for (int y = Math.max(0, top); y < Math.min(shape.height(), top + side); y++) {
                int row = offset + (channel * shape.height() + y) * shape.width();
                Arrays.fill(images, row + Math.max(0, left), row + Math.min(shape.width(), left + side), 0);
            }
        }
    }

    private static void cut(float[] images, int offset, ImageShape shape, int down, int right, boolean mirrored) {
        float[] image = Arrays.copyOfRange(images, offset, offset + shape.pixels());
        int target = offset;
        for (int channel = 0; channel < shape.channels(); channel++) {
            for (int y = 0; y < shape.height(); y++) {
                int row = (channel * shape.height() + y + down) * shape.width();
                boolean inside = y + down >= 0 && y + down < shape.height();
                for (int x = 0; x < shape.width(); x++) {
                    int column = (mirrored ? shape.width() - 1 - x : x) + right;
                    images[target++] = inside && column >= 0 && column < shape.width() ? image[row + column] : 0;
                }
            }
        }
    }
}
