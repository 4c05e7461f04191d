package org.quorumsgd.data.image;

import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PixelOrder;
import org.quorumsgd.config.Problems;

/**
 * Which data set to open.
 *
 * @param path directory, archive, table or pattern, on any Hadoop file system; unused for the digits
 * @param testPath where the test images are, if not beside the training images; empty for none
 * @param classes number of classes, if the files do not say it
 * @param extents shape of the images, as far as the files do not say it
 * @param imageColumn Parquet: binary, a list of numbers, or a struct with the bytes of an image
 * @param labelColumn a column of numbers or texts, in Parquet or in the CSV file of a folder
 * @param pixelOrder Parquet: of a column that holds nothing but pixels
 * @param testFraction part of the images that is for test where the files do not say which
 */
public record DataSettings(
        DataFormat format,
        String path,
        String testPath,
        Optional<Integer> classes,
        ImageExtents extents,
        String imageColumn,
        String labelColumn,
        Optional<PixelOrder> pixelOrder,
        double testFraction,
        Decoding decoding) {
    static final int USUAL_CLASSES = 10;

    private DataSettings(DataFormat format, String path, Optional<Integer> classes) {
        this(
                format,
                path,
                "",
                classes,
                ImageExtents.AS_STORED,
                "",
                "",
                Optional.empty(),
                Keys.DATA_TEST_FRACTION.defaultValue(),
                Decoding.VIEWER);
    }

    public static DataSettings digits() {
        return new DataSettings(DataFormat.DIGITS, "", Optional.empty());
    }

    public static DataSettings idx(String path, int classes) {
        return new DataSettings(DataFormat.IDX, path, Optional.of(classes));
    }

    public static DataSettings cifar10(String path) {
        return new DataSettings(DataFormat.CIFAR10, path, Optional.empty());
    }

    public static DataSettings parquet(
            String path, String testPath, int classes, ImageShape shape, String imageColumn, String labelColumn) {
        return new DataSettings(
                DataFormat.PARQUET,
                path,
                testPath,
                Optional.of(classes),
                new ImageExtents(shape.channels(), shape.height(), shape.width()),
                imageColumn,
                labelColumn,
                Optional.empty(),
                Keys.DATA_TEST_FRACTION.defaultValue(),
                Decoding.VIEWER);
    }

    DataSettings withExtents(ImageExtents asked) {
        return new DataSettings(
                format, path, testPath, classes, asked, imageColumn, labelColumn, pixelOrder, testFraction, decoding);
    }

    DataSettings withImageColumn(String name) {
        return new DataSettings(
                format, path, testPath, classes, extents, name, labelColumn, pixelOrder, testFraction, decoding);
    }

    DataSettings withClasses(int count) {
        return new DataSettings(
                format,
                path,
                testPath,
                Optional.of(count),
                extents,
                imageColumn,
                labelColumn,
                pixelOrder,
                testFraction,
                decoding);
    }

    /** The settings of the data.* keys; throws {@link InvalidInputException} if they do not go together. */
    public static DataSettings of(Configuration configuration) {
        DataFormat format = configuration.value(Keys.DATA_FORMAT);
        Optional<Integer> classes = configuration.value(Keys.DATA_CLASSES);
        Problems problems = new Problems();
        boolean fixedClasses = format == DataFormat.DIGITS || format == DataFormat.CIFAR10;
        if (fixedClasses && classes.orElse(USUAL_CLASSES) != USUAL_CLASSES) {
            problems.invalid(
                    Keys.DATA_CLASSES.name(),
                    classes.orElseThrow(),
                    USUAL_CLASSES + ", or none, with data.format = " + format.label());
        }
        ImageExtents extents = ImageExtents.of(configuration);
        if (!extents.isPossible()) {
            problems.invalid("data.channels x data.height x data.width", extents, ImageShape.BOUNDS);
        }
        problems.throwIfAny();
        return new DataSettings(
                format,
                configuration.value(Keys.DATA_PATH).orElse(""),
                configuration.value(Keys.DATA_TEST_PATH).orElse(""),
                classes,
                extents,
                configuration.value(Keys.DATA_IMAGE_COLUMN),
                configuration.value(Keys.DATA_LABEL_COLUMN),
                configuration.value(Keys.DATA_PIXEL_ORDER),
                configuration.value(Keys.DATA_TEST_FRACTION),
                configuration.value(Keys.DATA_DECODING));
    }
}
