package org.quorumsgd.data.image;

import java.util.Arrays;
import java.util.Optional;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.RowOrder;
import org.quorumsgd.data.io.HadoopFiles;

/**
 * What {@code init} finds out about a data set of images.
 *
 * @param channels 1 if a sample of the images is grey
 * @param height the height of the first image
 * @param width the width of the first image
 * @param isResizable whether the images are pictures of any size, which a configuration can resize and convert
 */
public record ImageSurvey(ImageDataSet dataSet, int channels, int height, int width, boolean isResizable) {
    private static final int SAMPLE = 32;

    /** The sample is read as thumbnails, in colour. Hardly any file has as few bytes as they have values, so none is taken for pixels. */
    private static final ImageExtents THUMBNAIL = new ImageExtents(3, 4, 4);

    /**
     * Looks at a path. Returns nothing if it holds no images.
     *
     * @throws InvalidInputException with what is wrong with the images
     */
    public static Optional<ImageSurvey> ifImages(DataSettings settings, HadoopFiles files) {
        DataFormat format;
        try {
            format = DetectedFormat.of(files, settings.path());
        } catch (InvalidInputException noImages) {
            return Optional.empty();
        }
        try {
            return Optional.of(of(settings, files));
        } catch (InvalidInputException e) {
            if (format == DataFormat.PARQUET) { // of other things than images
                return Optional.empty();
            }
            throw e;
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
            return new ImageSurvey(dataSet, shape.channels(), shape.height(), shape.width(), false);
        }
        if (!stored.isFile()) {
            throw settings.extents().incomplete();
        }
        return new ImageSurvey(
                dataSet,
                isGrey(source) ? 1 : 3,
                stored.first().height(),
                stored.first().width(),
                true);
    }

    private static boolean isGrey(ImageSource source) {
        ImageSamples sample = ImageSamples.stream(source, RowOrder.natural(Math.min(SAMPLE, source.size())));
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
