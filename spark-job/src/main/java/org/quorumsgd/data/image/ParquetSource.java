package org.quorumsgd.data.image;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.HadoopReadOptions;
import org.apache.parquet.ParquetReadOptions;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.util.HadoopInputFile;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.PixelOrder;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFile;

/**
 * Parquet files of an image and a label column; the rows of the files follow each other. Row counts come from the footers;
 * of the files only the row groups and columns that are wanted are read, one row group at a time.
 */
record ParquetSource(
        List<HadoopFile> parts,
        RowBlocks blocks,
        StoredImages stored,
        PixelType pixelType,
        Classes labels,
        SortedLabels sortedLabels,
        String imageColumn,
        String labelColumn)
        implements ImageSource {
    /** Far above what equal images, which Parquet keeps once, come to. */
    private static final int MOST_ROWS_A_BYTE = 1_000;

    /**
     * Reads the footers, all labels and the first image; the other images are checked where they are read.
     *
     * @param training the split whose classes and shape these images have too; null for the training split itself
     */
    static ParquetSource open(List<HadoopFile> files, DataSettings settings, @Nullable ParquetSource training) {
        DataProblems problems = new DataProblems();
        List<Long> counts = new ArrayList<>();
        List<PixelType> types = new ArrayList<>();
        LabelCensus labels = new LabelCensus();
        StoredImages stored = training == null ? null : training.stored;
        for (HadoopFile file : files) {
            try (ParquetFileReader reader = open(file)) {
                checkExtents(reader, file);
                ParquetColumns columns = columns(file, reader, settings.imageColumn(), settings.labelColumn());
                counts.add(reader.getRecordCount());
                types.add(columns.pixelType());
                if (columns.pixelType() != types.get(0)) {
                    problems.invalid(
                            "type of column " + settings.imageColumn() + " in " + file.name(),
                            columns.pixelType(),
                            types.get(0) + " as in " + files.get(0).name());
                }
                if (stored == null && reader.getRecordCount() > 0) {
                    stored = first(file, reader, columns, settings);
                }
                count(file, reader, columns, settings, labels);
            } catch (InvalidInputException e) {
                problems.addAll(e);
            } catch (IOException | RuntimeException e) {
                problems.addAll(broken(file, e));
            }
        }
        problems.throwIfAny();
        RowBlocks blocks = RowBlocks.of(counts, files.get(0).name());
        if (stored == null || blocks.size() == 0) {
            throw InvalidInputException.of(
                    "Invalid number of images in " + files.get(0).name() + ": 0 (expected at least 1)");
        }
        Classes classes =
                training == null ? labels.classes(settings.classes(), settings.decoding(), problems) : training.labels;
        labels.check(classes, problems);
        problems.throwIfAny();
        return new ParquetSource(
                List.copyOf(files),
                blocks,
                stored,
                stored.isDeep() ? PixelType.FLOAT : types.get(0),
                classes,
                labels.sorted(),
                settings.imageColumn(),
                settings.labelColumn());
    }

    private static ParquetColumns columns(
            HadoopFile file, ParquetFileReader reader, String imageColumn, String labelColumn) {
        boolean labelOfFolder = TableFiles.partitionValue(file, labelColumn).isPresent();
        return ParquetColumns.of(file.name(), schema(reader), imageColumn, labelColumn, labelOfFolder);
    }

    /** How images are stored, as the first one tells. */
    private static StoredImages first(
            HadoopFile file, ParquetFileReader reader, ParquetColumns columns, DataSettings settings)
            throws IOException {
        reader.setRequestedSchema(columns.projection());
        if (columns.pixelType() == PixelType.UNSIGNED_BYTE) {
            Map<ColumnDescriptor, ColumnReader> readers =
                    ParquetRows.readers(reader.readRowGroup(0), columns.projection());
            byte[] value = ParquetRows.value(Objects.requireNonNull(readers.get(columns.image()), "image"));
            if (columns.form() == ParquetColumns.Form.OPENCV) {
                return StoredImages.ofPictures(
                        ParquetRows.openCv(readers, columns, value, settings.decoding()), settings);
            }
            boolean isPixels = settings.extents().shape().stream().anyMatch(shape -> shape.pixels() == value.length);
            if (!isPixels && FileFormat.of(value).isPresent()) {
                try {
                    return StoredImages.ofPictures(PictureDecoder.decode(value, settings.decoding()), settings);
                } catch (IOException e) {
                    throw InvalidInputException.of("Invalid image " + ParquetPictures.name(file, 0) + ": "
                            + e.getMessage() + " (expected " + PictureDecoder.EXPECTED + ")");
                }
            }
        }
        return StoredImages.ofPixels(
                settings.extents().shape().orElseThrow(settings.extents()::incomplete),
                settings.pixelOrder().orElse(PixelOrder.CHANNEL_FIRST));
    }

    private static void count(
            HadoopFile file,
            ParquetFileReader reader,
            ParquetColumns columns,
            DataSettings settings,
            LabelCensus labels)
            throws IOException {
        String labelColumn = settings.labelColumn();
        if (columns.label() == null) {
            String label = TableFiles.partitionValue(file, labelColumn).orElseThrow();
            boolean isNull = label.equals(TableFiles.NULL_PARTITION) && settings.decoding() != Decoding.BASIC;
            for (long row = 0; row < reader.getRecordCount(); row++) {
                if (isNull) {
                    labels.addMissing(file.name(), row);
                } else {
                    labels.add(file.name(), row, label);
                }
            }
            return;
        }
        MessageType projection = new MessageType(
                columns.projection().getName(), columns.projection().getType(labelColumn));
        reader.setRequestedSchema(projection);
        long row = 0;
        for (int group = 0; group < reader.getRowGroups().size(); group++) {
            PageReadStore pages = reader.readRowGroup(group);
            ColumnReader column =
                    ParquetRows.readers(pages, projection).values().iterator().next();
            for (long i = 0; i < pages.getRowCount(); i++, row++) {
                String label = ParquetLabels.next(column);
                if (label == null) {
                    labels.addMissing(file.name(), row);
                } else {
                    labels.add(file.name(), row, label);
                }
            }
        }
    }

    static ParquetFileReader open(HadoopFile file) throws IOException {
        Configuration hadoop = file.files().configuration();
        ParquetReadOptions options = HadoopReadOptions.builder(hadoop)
                .withCodecFactory(new CheckedSnappy(hadoop))
                .build();
        return ParquetFileReader.open(HadoopInputFile.fromPath(file.path(), hadoop), options);
    }

    private static MessageType schema(ParquetFileReader reader) {
        return reader.getFooter().getFileMetaData().getSchema();
    }

    /** A footer that claims more than the file holds would have the reader allocate as much, or go through as many rows. */
    private static void checkExtents(ParquetFileReader reader, HadoopFile file) throws IOException {
        long length = file.length();
        for (BlockMetaData block : reader.getRowGroups()) {
            long rows = block.getRowCount();
            if (rows < 0 || rows / MOST_ROWS_A_BYTE > length) {
                throw InvalidInputException.of("Invalid number of rows in " + file.name() + ": " + rows
                        + " (expected at most " + MOST_ROWS_A_BYTE + " a byte of " + length + ")");
            }
            for (ColumnChunkMetaData chunk : block.getColumns()) {
                if (chunk.getValueCount() < rows) {
                    throw InvalidInputException.of("Invalid number of rows in " + file.name() + ": " + rows
                            + " (expected at most " + chunk.getValueCount() + ", the values of column "
                            + chunk.getPath().toDotString() + ")");
                }
                long end = chunk.getStartingPos() + chunk.getTotalSize();
                if (chunk.getStartingPos() < 0 || chunk.getTotalSize() < 0 || !(end <= length)) {
                    throw InvalidInputException.of("Invalid column chunk in " + file.name() + ": ends at byte " + end
                            + " (expected at most " + length + ", the length of the file)");
                }
            }
        }
    }

    private static InvalidInputException broken(HadoopFile file, Exception e) {
        if (e instanceof IOException io) {
            return DataProblems.unreadable(file.name(), io);
        }
        return InvalidInputException.of("Invalid Parquet file: " + file.name() + " (expected a complete Parquet file; "
                + String.valueOf(e.getMessage()).lines().findFirst().orElse("") + ")");
    }

    @Override
    public ImageShape shape() {
        return stored.shape();
    }

    @Override
    public int classes() {
        return labels.count();
    }

    /** Whether the files hold nothing but pixels, in an order that nothing says. */
    boolean isOfPixels() {
        return !stored.isFile();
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
        for (int i = 0; i < parts.size(); i++) {
            int[] wanted = blocks.within(i, rows);
            if (wanted.length > 0) {
                readFile(parts.get(i), blocks.first(i), wanted, consumer, problems);
            }
        }
        problems.throwIfAny();
    }

    private void readFile(HadoopFile file, int first, int[] rows, RowConsumer consumer, DataProblems problems) {
        try (ParquetFileReader reader = open(file)) {
            checkExtents(reader, file);
            ParquetColumns columns = columns(file, reader, imageColumn, labelColumn);
            reader.setRequestedSchema(columns.projection());
            List<Long> counts = reader.getRowGroups().stream()
                    .map(BlockMetaData::getRowCount)
                    .toList();
            RowBlocks groups = RowBlocks.of(counts, file.name());
            int[] inFile = new int[rows.length];
            for (int i = 0; i < rows.length; i++) {
                inFile[i] = rows[i] - first;
            }
            int classOfFile =
                    TableFiles.partitionValue(file, labelColumn).map(labels::of).orElse(-1);
            ParquetRows decoder = new ParquetRows(file, columns, stored, labels, classOfFile, problems);
            for (int group = 0; group < counts.size(); group++) {
                int[] wanted = groups.within(group, inFile);
                if (wanted.length > 0) {
                    decoder.read(reader.readRowGroup(group), groups.first(group), wanted, first, consumer);
                }
            }
        } catch (InvalidInputException e) {
            problems.addAll(e);
        } catch (UncheckedIOException ofConsumer) {
            throw ofConsumer;
        } catch (IOException | RuntimeException e) {
            problems.addAll(broken(file, e));
        }
    }
}
