package org.quorumsgd.data.image;

import java.io.Serializable;
import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;

/** The shape that a configuration asks for; 0 where it leaves a side to the files. */
record ImageExtents(int channels, int height, int width) implements Serializable {
    static final ImageExtents AS_STORED = new ImageExtents(0, 0, 0);

    static ImageExtents of(Configuration configuration) {
        return new ImageExtents(
                configuration.value(Keys.DATA_CHANNELS).orElse(0),
                configuration.value(Keys.DATA_HEIGHT).orElse(0),
                configuration.value(Keys.DATA_WIDTH).orElse(0));
    }

    /** Whether images can have it, whatever the files say of the rest. */
    boolean isPossible() {
        return ImageShape.isShape(Math.max(channels, 1), Math.max(height, 1), Math.max(width, 1));
    }

    /** The whole shape, where all of it is asked for. */
    Optional<ImageShape> shape() {
        return ImageShape.isShape(channels, height, width)
                ? Optional.of(new ImageShape(channels, height, width))
                : Optional.empty();
    }

    /** Returns the problem of plain pixels whose shape is not given in full. */
    InvalidInputException incomplete() {
        return InvalidInputException.of("Invalid data.channels x data.height x data.width: " + this + " (expected "
                + ImageShape.BOUNDS + ": a column of pixels does not say it)");
    }

    @Override
    public String toString() {
        return channels + " x " + height + " x " + width;
    }
}
