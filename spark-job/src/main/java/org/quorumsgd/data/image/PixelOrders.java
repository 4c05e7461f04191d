package org.quorumsgd.data.image;

import java.util.Optional;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.learning.RowOrder;

/**
 * Tells images that are read in the wrong order of pixels. One row further down, an image of width W changes little: in a list
 * of pixels that is W further where channels follow each other, and C W further where the C channels of a pixel do. The mean
 * absolute difference over the smaller of those distances, divided by that over the larger one, is below 1 in the first case
 * and above it in the second, near 1 where there is no picture at all.
 */
final class PixelOrders implements RowConsumer {
    private static final int LOOKED_AT = 100;
    /** Photographs and digits are at 1.5 and more when they are read in the wrong order, and below 1 otherwise. */
    private static final double WRONG = 1.25;

    private final ImageShape shape;
    private double near;
    private double far;

    private PixelOrders(ImageShape shape) {
        this.shape = shape;
    }

    /** What there is to say of images that are read channel by channel; nothing where that looks right. */
    static Optional<String> doubt(ImageSource source) {
        ImageShape shape = source.shape();
        if (shape.channels() == 1 || shape.height() < 2) {
            return Optional.empty();
        }
        PixelOrders orders = new PixelOrders(shape);
        source.read(RowOrder.natural(Math.min(LOOKED_AT, source.size())), orders);
        return orders.near > WRONG * orders.far
                ? Optional.of("Invalid " + Keys.DATA_PIXEL_ORDER.name() + ": null (expected channel-last, as which the"
                        + " pixels in " + source.files().get(0).name() + " look like images, or else channel-first)")
                : Optional.empty();
    }

    @Override
    public void bytes(int row, int label, byte[] pixels) {
        float[] values = new float[pixels.length];
        for (int i = 0; i < pixels.length; i++) {
            values[i] = pixels[i] & 0xff;
        }
        floats(row, label, values);
    }

    @Override
    public void floats(int row, int label, float[] pixels) {
        near += difference(pixels, shape.width());
        far += difference(pixels, shape.channels() * shape.width());
    }

    private static double difference(float[] pixels, int distance) {
        double sum = 0;
        for (int i = distance; i < pixels.length; i++) {
            sum += Math.abs(pixels[i] - pixels[i - distance]);
        }
        return sum / (pixels.length - distance);
    }
}
