package org.quorumsgd.data.image;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * What {@code init} finds out about a data set of images.
 *
 * @param channels 1 if a sample of the images is grey
 * @param height the height of the first image
 * @param width the width of the first image
 * @param isResizable whether the images are pictures of any size, which a configuration can resize and convert
 * @param imageColumn the column of the images, if they are in a table
 * @param mayBeMirrored whether they keep their class in a mirror. Grey ones are mostly digits or letters, and are not tested.
 */
public record ImageSurvey(
        ImageDataSet dataSet,
        int channels,
        int height,
        int width,
        boolean isResizable,
        String imageColumn,
        boolean mayBeMirrored) {
    private static final int SAMPLE = 32;

    /** Spark often writes an empty first file. */
    private static final int FILES = 2;

    /** The sample is read as thumbnails, in colour. Hardly any file has as few bytes as they have values, so none is taken for pixels. */
    private static final ImageExtents THUMBNAIL = new ImageExtents(3, 4, 4);

    private static final ImageExtents COMPARED = new ImageExtents(3, 16, 16);

    /**
     * Looks at a path. Returns nothing if it holds no images.
     *
     * @throws InvalidInputException with what is wrong with the images
     */
    public static Optional<ImageSurvey> ifImages(DataSettings settings, HadoopFiles files, Runnable beforeReading) {
        DataFormat format;
        try {
            format = DetectedFormat.of(files, settings.path());
        } catch (InvalidInputException noImages) {
            return Optional.empty();
        }
        Optional<String> pictures = format == DataFormat.PARQUET ? pictureColumn(settings, files) : Optional.empty();
        if (format != DataFormat.PARQUET || pictures.isPresent()) {
            beforeReading.run(); // any other Parquet file may be a table
        }
        try {
            return Optional.of(of(pictures.map(settings::withImageColumn).orElse(settings), files));
        } catch (InvalidInputException e) {
            if (format == DataFormat.PARQUET && pictures.isEmpty()) { // of other things than images
                return Optional.empty();
            }
            throw e;
        }
    }

    private static Optional<String> pictureColumn(DataSettings settings, HadoopFiles files) {
        try {
            return new TableFiles(files)
                    .of(settings.path(), NamedSplit.TRAIN).stream()
                            .limit(FILES)
                            .flatMap(file -> ParquetPictures.column(file).stream())
                            .findFirst();
        } catch (InvalidInputException onlyForSpark) {
            return Optional.empty();
        }
    }

    /**
     * Looks at images. If the settings give their whole shape, it stays.
     *
     * @throws InvalidInputException with what is wrong with the images
     */
    public static ImageSurvey of(DataSettings settings, HadoopFiles files) {
        boolean isGiven = settings.extents().shape().isPresent();
        ImageDataSet dataSet = ImageDataSets.open(isGiven ? settings : settings.withExtents(THUMBNAIL), files);
        ImageSource all = dataSet.train() instanceof RowSelection some ? some.base() : dataSet.train();
        ImageSource source = all instanceof KeptSource kept ? kept.source() : all;
        StoredImages stored = source instanceof FolderSource folder
                ? folder.stored()
                : source instanceof ParquetSource table ? table.stored() : null;
        if (stored == null || isGiven) {
            ImageShape shape = source.shape();
            return new ImageSurvey(
                    dataSet,
                    shape.channels(),
                    shape.height(),
                    shape.width(),
                    false,
                    settings.imageColumn(),
                    shape.channels() == 3 && Mirroring.keepsClasses(dataSet.train()));
        }
        if (!stored.isFile()) {
            throw settings.extents().incomplete();
        }
        boolean isGrey = isGrey(source);
        return new ImageSurvey(
                dataSet,
                isGrey ? 1 : 3,
                stored.first().height(),
                stored.first().width(),
                true,
                settings.imageColumn(),
                !isGrey
                        && Mirroring.keepsClasses(ImageDataSets.open(settings.withExtents(COMPARED), files)
                                .train()));
    }

    private static boolean isGrey(ImageSource source) {
        // The first rows of a folder are of all classes, but those of a table may be of one.
        int[] rows = IntStream.range(0, Math.min(SAMPLE, source.size()))
                .flatMap(i -> IntStream.of(i, (int) ((long) i * source.size() / SAMPLE)))
                .distinct()
                .sorted()
                .toArray();
        ImageSamples sample = ImageSamples.stream(source, rows);
        Normalisation none = new Normalisation(new float[3], new float[] {1, 1, 1});
        float[] pixels = new float[source.shape().pixels()];
        int plane = source.shape().pixelsPerChannel();
        for (int position = 0; position < sample.size(); position++) {
            sample.copyNormalised(position, none, pixels, 0);
            if (!Arrays.equals(pixels, 0, 2 * plane, pixels, plane, 3 * plane)) {
                return false;
            }
        }
        return true;
    }
}
