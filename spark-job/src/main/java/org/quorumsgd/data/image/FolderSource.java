package org.quorumsgd.data.image;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataProblems;

/** Image files whose folders, or a CSV file, give their classes. */
record FolderSource(LabelledImages images, StoredImages stored, Classes labels) implements ImageSource {
    /**
     * Reads the first image; the others are checked where they are read.
     *
     * @param training the split whose classes and shape these images have too; null for the training split itself
     */
    static FolderSource open(LabelledImages images, DataSettings settings, @Nullable FolderSource training) {
        DataProblems problems = new DataProblems();
        LabelCensus census = new LabelCensus();
        for (int row = 0; row < images.labels().size(); row++) {
            census.add(images.name(), row, images.labels().get(row));
        }
        Classes classes = training == null ? census.classesOfFolders(settings.classes(), problems) : training.labels;
        census.check(classes, problems);
        problems.throwIfAny();
        return new FolderSource(images, training == null ? first(images, settings) : training.stored, classes);
    }

    private static StoredImages first(LabelledImages images, DataSettings settings) {
        try {
            return StoredImages.ofPictures(PictureDecoder.decode(images.content(0), settings.decoding()), settings);
        } catch (IOException e) {
            throw InvalidInputException.of("Invalid image " + images.path(0) + ": " + e.getMessage() + " (expected "
                    + PictureDecoder.EXPECTED + ")");
        }
    }

    @Override
    public ImageShape shape() {
        return stored.shape();
    }

    @Override
    public PixelType pixelType() {
        return stored.isDeep() ? PixelType.FLOAT : PixelType.UNSIGNED_BYTE;
    }

    @Override
    public int classes() {
        return labels.count();
    }

    @Override
    public Optional<String> path(int row) {
        return Optional.of(images.path(row));
    }

    @Override
    public int size() {
        return images.paths().size();
    }

    @Override
    public List<DataFile> files() {
        return List.of(images);
    }

    @Override
    public void read(int[] rows, RowConsumer consumer) {
        RowOrder.check(rows, size());
        DataProblems problems = new DataProblems();
        for (int row : rows) {
            String problem = stored.hand(
                    images.content(row), row, labels.of(images.labels().get(row)), consumer);
            if (problem != null) {
                problems.add("images", "Invalid image " + images.path(row) + ": " + problem);
            }
        }
        problems.throwIfAny();
    }
}
