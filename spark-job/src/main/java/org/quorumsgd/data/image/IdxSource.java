package org.quorumsgd.data.image;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PixelOrder;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataFingerprint;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.RecordStream;

/**
 * Images and labels in two IDX files, the format of MNIST and Fashion-MNIST. A fourth dimension is that of the channels, first
 * or last.
 */
record IdxSource(
        DataFile images,
        DataFile labelFile,
        IdxFile image,
        IdxFile label,
        StoredImages stored,
        Classes labels,
        SortedLabels sortedLabels)
        implements ImageSource {
    private static final Set<Integer> CHANNELS = Set.of(1, 3, 4);

    /**
     * Reads both files once, to their ends: lengths, packing and all labels are checked here, and grey images of bytes stay in
     * memory where there is room.
     *
     * @param settings say the number of classes, or else it is that of the different labels and at least 10
     * @param training the split whose classes these images have too; null for the training split itself
     */
    static KeptSource open(DataFile images, DataFile labels, DataSettings settings, @Nullable ImageSource training) {
        DataProblems problems = new DataProblems();
        KeptRows rows = new KeptRows();
        ByteArrayOutputStream numbers = new ByteArrayOutputStream();
        IdxFile image = problems.attempt(() -> IdxFile.read(images, 3, rows));
        IdxFile label = problems.attempt(
                () -> IdxFile.read(labels, 1, (header, buffer, length) -> numbers.write(buffer, 0, length)));
        Classes classes = training == null ? null : training.labels();
        LabelCensus census = new LabelCensus();
        if (label != null) {
            ByteBuffer values = ByteBuffer.wrap(numbers.toByteArray());
            for (int i = 0; i < label.count(); i++) {
                double value = label.type().value(values, i * label.type().bytes());
                census.add(labels.name(), i, Long.toString((long) value));
            }
            if (classes == null) {
                Optional<Integer> usual =
                        Optional.of(DataSettings.USUAL_CLASSES).filter(count -> census.distinct() <= count);
                classes = census.classes(settings.classes().or(() -> usual), settings.decoding(), problems);
            }
            census.check(classes, problems);
        }
        if (image == null || label == null || classes == null) {
            throw problems.exception();
        }
        if (image.count() != label.count()) {
            problems.invalid(
                    "number of labels in " + labels.name(),
                    label.count(),
                    image.count() + ", the number of images in " + images.name());
        }
        problems.throwIfAny();
        StoredImages stored = stored(images, image.extents(), settings);
        IdxSource source = new IdxSource(images, labels, image, label, stored, classes, census.sorted());
        ByteBuffer values = ByteBuffer.wrap(numbers.toByteArray());
        int[] found = new int[label.count()];
        for (int i = 0; i < found.length; i++) {
            found[i] = source.labelAt(values, i);
        }
        return KeptSource.of(source, rows.samples(source.shape(), found));
    }

    private static StoredImages stored(DataFile images, List<Integer> extents, DataSettings settings) {
        if (extents.size() == 3) {
            return StoredImages.ofPixels(new ImageShape(1, extents.get(1), extents.get(2)), PixelOrder.CHANNEL_FIRST);
        }
        boolean canBeLast = CHANNELS.contains(extents.get(3));
        boolean canBeFirst = CHANNELS.contains(extents.get(1));
        PixelOrder order =
                settings.pixelOrder().orElseGet(() -> canBeLast ? PixelOrder.CHANNEL_LAST : PixelOrder.CHANNEL_FIRST);
        if (canBeFirst == canBeLast && settings.pixelOrder().isEmpty()) {
            throw InvalidInputException.of("Invalid extents of an image in " + images.name() + ": "
                    + extents.subList(1, 4) + " (expected channels first or last; " + Keys.DATA_PIXEL_ORDER.name()
                    + " says which)");
        }
        return StoredImages.ofPixels(
                order == PixelOrder.CHANNEL_LAST
                        ? new ImageShape(extents.get(3), extents.get(1), extents.get(2))
                        : new ImageShape(extents.get(1), extents.get(2), extents.get(3)),
                order);
    }

    /** The class of the label at which a record begins. */
    private int labelAt(ByteBuffer values, int index) {
        return labels.of((long) label.type().value(values, index * label.type().bytes()));
    }

    @Override
    public ImageShape shape() {
        return stored.shape();
    }

    @Override
    public PixelType pixelType() {
        return image.type() == IdxFile.Type.UNSIGNED_BYTE ? PixelType.UNSIGNED_BYTE : PixelType.FLOAT;
    }

    @Override
    public int classes() {
        return labels.count();
    }

    @Override
    public int size() {
        return image.count();
    }

    @Override
    public List<DataFile> files() {
        return List.of(images, labelFile);
    }

    @Override
    public List<DataFingerprint> fingerprints() {
        return List.of(image.fingerprint(), label.fingerprint());
    }

    @Override
    public void read(int[] rows, RowConsumer consumer) {
        RowOrder.check(rows, size());
        DataProblems problems = new DataProblems();
        byte[] record = new byte[image.recordBytes()];
        byte[] labelRecord = new byte[label.recordBytes()];
        byte[] bytes = new byte[record.length];
        float[] floats = new float[pixelType() == PixelType.FLOAT ? shape().pixels() : 0];
        try (RecordStream imageStream = new RecordStream(images, image.headerBytes(), record.length);
                RecordStream labelStream = new RecordStream(labelFile, label.headerBytes(), labelRecord.length)) {
            for (int row : rows) {
                imageStream.readRecord(row, record);
                labelStream.readRecord(row, labelRecord);
                int found = labelAt(ByteBuffer.wrap(labelRecord), 0);
                if (pixelType() == PixelType.FLOAT) {
                    readFloats(ByteBuffer.wrap(record), floats, row, problems);
                    consumer.floats(row, found, floats);
                } else {
                    for (int i = 0; i < bytes.length; i++) {
                        bytes[stored.place(i)] = record[i];
                    }
                    consumer.bytes(row, found, bytes);
                }
            }
        }
        problems.throwIfAny();
    }

    private void readFloats(ByteBuffer record, float[] floats, int row, DataProblems problems) {
        for (int i = 0; i < floats.length; i++) {
            double value = image.type().value(record, i * image.type().bytes());
            floats[stored.place(i)] = (float) value;
            if (!Float.isFinite((float) value)) {
                problems.invalid(
                        "pixels",
                        "pixel " + i + " of image " + row + " in " + images.name(),
                        value,
                        "a finite 32-bit floating-point number");
            }
        }
    }
}
