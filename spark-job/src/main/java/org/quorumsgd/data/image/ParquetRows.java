package org.quorumsgd.data.image;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.column.impl.ColumnReadStoreImpl;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.io.api.Converter;
import org.apache.parquet.io.api.GroupConverter;
import org.apache.parquet.io.api.PrimitiveConverter;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFile;

/**
 * Decodes the wanted rows of a row group column by column. No objects are made per value, as Parquet's record readers do: a
 * list of floats is read as fast as bytes.
 */
final class ParquetRows {
    private final HadoopFile file;
    private final ParquetColumns columns;
    private final StoredImages stored;
    private final Classes classes;
    private final int classOfFile;
    private final DataProblems problems;
    private final byte[] bytes;
    private final float[] floats;
    private final int pixels;
    private int damaged;

    /** @param classOfFile of all rows, where no column holds it */
    ParquetRows(
            HadoopFile file,
            ParquetColumns columns,
            StoredImages stored,
            Classes classes,
            int classOfFile,
            DataProblems problems) {
        this.file = file;
        this.columns = columns;
        this.stored = stored;
        this.classes = classes;
        this.classOfFile = classOfFile;
        this.problems = problems;
        this.pixels = stored.shape().pixels();
        boolean isBytes = columns.pixelType() == PixelType.UNSIGNED_BYTE;
        this.bytes = new byte[isBytes ? pixels : 0];
        this.floats = new float[isBytes ? 0 : pixels];
    }

    /** A reader of each column, at the first row of a row group. */
    static Map<ColumnDescriptor, ColumnReader> readers(PageReadStore group, MessageType projection) {
        ColumnReadStoreImpl store = new ColumnReadStoreImpl(group, new NoConverter(), projection, null);
        Map<ColumnDescriptor, ColumnReader> readers = new HashMap<>();
        projection.getColumns().forEach(column -> readers.put(column, store.getColumnReader(column)));
        return readers;
    }

    /**
     * @param groupStart row of the file with which the row group begins
     * @param rows ascending rows of the file, all in this row group
     * @param fileStart row of the source with which the file begins
     */
    void read(PageReadStore group, int groupStart, int[] rows, int fileStart, RowConsumer consumer) {
        Map<ColumnDescriptor, ColumnReader> readers = readers(group, columns.projection());
        ColumnReader images = Objects.requireNonNull(readers.get(columns.image()), "images");
        ColumnReader labels = columns.label() == null ? null : readers.get(columns.label());
        int next = groupStart;
        for (int row : rows) {
            for (; next < row; next++) {
                readers.values().forEach(ParquetRows::skipRow);
            }
            next = row + 1;
            int label = labels == null ? classOfFile : label(labels, row);
            if (columns.form() == ParquetColumns.Form.NUMBERS) {
                if (readFloats(images, row) && label >= 0) {
                    consumer.floats(fileStart + row, label, floats);
                }
            } else if (columns.form() == ParquetColumns.Form.VECTOR) {
                if (readVector(readers, row) && label >= 0) {
                    consumer.floats(fileStart + row, label, floats);
                }
            } else if (stored.isFile()) {
                byte[] value = value(images);
                String problem = columns.form() == ParquetColumns.Form.OPENCV
                        ? handOpenCv(readers, value, fileStart + row, label, consumer)
                        : stored.hand(value, fileStart + row, label, consumer);
                if (problem != null) {
                    // Looking up a name opens the file again, so it is done only for the problems that are shown.
                    String name = damaged++ < DataProblems.SHOWN_OF_A_KIND ? ParquetPictures.name(file, row) : "";
                    problems.add("images", "Invalid image " + name + ": " + problem);
                }
            } else if (readPixels(value(images), row) && label >= 0) {
                consumer.bytes(fileStart + row, label, bytes);
            }
        }
    }

    private static void skipRow(ColumnReader column) {
        do {
            if (!isNull(column)) {
                column.skip();
            }
            column.consume();
        } while (column.getCurrentRepetitionLevel() > 0);
    }

    private static boolean isNull(ColumnReader column) {
        return column.getCurrentDefinitionLevel() < column.getDescriptor().getMaxDefinitionLevel();
    }

    /** The class, or -1 after a problem. */
    private int label(ColumnReader column, int row) {
        String label = ParquetLabels.next(column);
        int found = label == null ? -1 : classes.of(label);
        if (found < 0) {
            problems.invalid("labels", "label " + row + " in " + file.name(), String.valueOf(label), classes.labels());
        }
        return found;
    }

    /** The bytes at which the reader stands, which moves on; none where there are none. */
    static byte[] value(ColumnReader column) {
        byte[] value = isNull(column) ? new byte[0] : column.getBinary().getBytesUnsafe();
        column.consume();
        return value;
    }

    private boolean readPixels(byte[] value, int row) {
        if (value.length == pixels) {
            for (int i = 0; i < pixels; i++) {
                bytes[stored.place(i)] = value[i];
            }
        }
        return checkLength(value.length, row);
    }

    private @Nullable String handOpenCv(
            Map<ColumnDescriptor, ColumnReader> readers, byte[] data, int row, int label, RowConsumer consumer) {
        try {
            return stored.hand(
                    openCv(readers, columns, data, Objects.requireNonNull(stored.decoding())), row, label, consumer);
        } catch (IOException e) {
            return e.getMessage() + " (expected an image of Spark's image source)";
        }
    }

    /** The image at which the readers of height, width and mode stand, which move on. */
    static Picture openCv(
            Map<ColumnDescriptor, ColumnReader> readers, ParquetColumns columns, byte[] data, Decoding decoding)
            throws IOException {
        return Picture.ofOpenCv(
                integer(readers.get(columns.field("height"))),
                integer(readers.get(columns.field("width"))),
                integer(readers.get(columns.field("mode"))),
                data,
                decoding);
    }

    private static int integer(@Nullable ColumnReader column) {
        int value = isNull(Objects.requireNonNull(column, "column")) ? -1 : column.getInteger();
        column.consume();
        return value;
    }

    /** Reads a Spark ML vector. A sparse one has a size and indices, and a dense one has neither. */
    private boolean readVector(Map<ColumnDescriptor, ColumnReader> readers, int row) {
        int size = integer(readers.get(columns.field("size")));
        ColumnReader indices = Objects.requireNonNull(readers.get(columns.field("indices")), "indices");
        ColumnReader values = Objects.requireNonNull(readers.get(columns.image()), "values");
        if (size < 0) {
            skipRow(indices);
            return readFloats(values, row);
        }
        Arrays.fill(floats, 0);
        boolean allFinite = true;
        do {
            if (!isNull(values)) {
                int index = indices.getInteger();
                double value = values.getDouble();
                allFinite &= index >= pixels || store(value, index, row);
            }
            indices.consume();
            values.consume();
        } while (values.getCurrentRepetitionLevel() > 0);
        return checkLength(size, row) && allFinite;
    }

    private boolean readFloats(ColumnReader column, int row) {
        int length = 0;
        boolean allFinite = true;
        do {
            if (!isNull(column)) {
                double value = number(column);
                allFinite &= length >= pixels || store(value, length, row);
                length++;
            } else if (isNullElement(column)) {
                allFinite = invalidPixel(null, length, row);
                length++;
            }
            column.consume();
        } while (column.getCurrentRepetitionLevel() > 0);
        return checkLength(length, row) && allFinite;
    }

    private double number(ColumnReader column) {
        return switch (columns.number()) {
            case INT32 -> column.getInteger();
            case INT64 -> column.getLong();
            case DOUBLE -> column.getDouble();
            default -> column.getFloat();
        };
    }

    /** An absent or empty list also shows as a null; only a null inside a list has an optional element one level short. */
    private boolean isNullElement(ColumnReader column) {
        int last = columns.image().getMaxDefinitionLevel() - 1;
        return columns.isElementOptional() && column.getCurrentDefinitionLevel() == last;
    }

    private boolean store(double value, int pixel, int row) {
        float rounded = (float) value;
        floats[stored.place(pixel)] = rounded;
        return Float.isFinite(rounded) || invalidPixel(value, pixel, row);
    }

    private boolean invalidPixel(@Nullable Double value, int pixel, int row) {
        problems.invalid(
                "pixels",
                "pixel " + pixel + " of image " + row + " in " + file.name(),
                String.valueOf(value),
                "a finite 32-bit floating-point number");
        return false;
    }

    private boolean checkLength(int length, int row) {
        if (length != pixels) {
            problems.invalid("images", "length of image " + row + " in " + file.name(), length, pixels + " values");
        }
        return length == pixels;
    }

    /** The column store asks for converters, which reading column by column does not use. */
    private static final class NoConverter extends GroupConverter {
        @Override
        public Converter getConverter(int fieldIndex) {
            return this;
        }

        @Override
        public PrimitiveConverter asPrimitiveConverter() {
            return new PrimitiveConverter() {};
        }

        @Override
        public void start() {}

        @Override
        public void end() {}
    }
}
