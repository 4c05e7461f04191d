package org.quorumsgd.data.image;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFile;
import org.quorumsgd.platform.io.RecordStream;

/**
 * CIFAR-10 or CIFAR-100 in its binary version: records of one or two label bytes and 3 x 32 x 32 unsigned bytes, channel first,
 * in one or more files whose rows follow each other (<a href="https://www.cs.toronto.edu/~kriz/cifar.html">format</a>).
 */
record CifarSource(List<HadoopFile> parts, Labels kind, RowBlocks blocks) implements ImageSource {
    /** What the records are labelled with. */
    enum Labels {
        TEN(10, 1, 0),
        /** CIFAR-100's coarse label, the first of two. */
        TWENTY(20, 2, 0),
        /** CIFAR-100's fine label, the second of two. */
        HUNDRED(100, 2, 1);

        private final int classes;
        private final int bytes;
        private final int place;

        Labels(int classes, int bytes, int place) {
            this.classes = classes;
            this.bytes = bytes;
            this.place = place;
        }

        /** Returns the labels of CIFAR-10, or those of CIFAR-100 that give so many classes. */
        static Labels of(boolean isTen, int classes) {
            return isTen ? TEN : classes == TWENTY.classes ? TWENTY : HUNDRED;
        }

        private int recordBytes() {
            return bytes + SHAPE.pixels();
        }
    }

    private static final ImageShape SHAPE = new ImageShape(3, 32, 32);

    /** Checks that the files exist and have whole records; the labels are checked where rows are read. */
    static CifarSource open(List<HadoopFile> files, Labels labels) {
        DataProblems problems = new DataProblems();
        List<Long> counts = new ArrayList<>();
        int recordBytes = labels.recordBytes();
        for (HadoopFile file : files) {
            try {
                long bytes = file.length();
                counts.add(bytes / recordBytes);
                if (bytes == 0 || bytes % recordBytes != 0) {
                    problems.invalid(
                            "length of " + file.name(),
                            bytes + " bytes",
                            "a positive multiple of " + recordBytes + " bytes");
                }
            } catch (IOException e) {
                problems.addAll(DataProblems.unreadable(file.name(), e));
            }
        }
        problems.throwIfAny();
        return new CifarSource(
                List.copyOf(files), labels, RowBlocks.of(counts, files.get(0).name()));
    }

    @Override
    public ImageShape shape() {
        return SHAPE;
    }

    @Override
    public PixelType pixelType() {
        return PixelType.UNSIGNED_BYTE;
    }

    @Override
    public int classes() {
        return kind.classes;
    }

    @Override
    public int size() {
        return blocks.size();
    }

    @Override
    public List<DataFile> files() {
        return List.copyOf(parts);
    }

    @Override
    public void read(int[] rows, RowConsumer consumer) {
        RowOrder.check(rows, size());
        DataProblems problems = new DataProblems();
        byte[] record = new byte[kind.recordBytes()];
        byte[] pixels = new byte[SHAPE.pixels()];
        for (int i = 0; i < parts.size(); i++) {
            int first = blocks.first(i);
            int[] wanted = blocks.within(i, rows);
            if (wanted.length == 0) {
                continue;
            }
            HadoopFile file = parts.get(i);
            try (RecordStream stream = new RecordStream(file, 0, record.length)) {
                for (int row : wanted) {
                    stream.readRecord(row - first, record);
                    int label = record[kind.place] & 0xff;
                    if (label >= kind.classes) {
                        problems.invalid(
                                "labels",
                                "label " + (row - first) + " in " + file.name(),
                                label,
                                "0 to " + (kind.classes - 1));
                    }
                    System.arraycopy(record, kind.bytes, pixels, 0, pixels.length);
                    consumer.bytes(row, label, pixels);
                }
            }
        }
        problems.throwIfAny();
    }
}
