package org.quorumsgd.data.image;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFile;

/** Looks up single values of a Parquet file of pictures, to find their column and to name them in messages. */
final class ParquetPictures {
    /** The string columns in which Spark's binaryFile and image sources and Hugging Face keep the name of a picture's file. */
    private static final Set<String> PATHS = Set.of("path", "origin");

    /** A table with more columns is about those, and its pictures are a side issue. */
    private static final int MOST_COLUMNS = 6;

    private ParquetPictures() {}

    /** Returns the column of a narrow table whose first value is a picture, if there is exactly one. */
    static Optional<String> column(HadoopFile file) {
        try (ParquetFileReader reader = ParquetSource.open(file)) {
            MessageType schema = reader.getFileMetaData().getSchema();
            List<String> found = new ArrayList<>();
            for (ColumnDescriptor column : schema.getColumns()) {
                boolean isBytes = column.getPrimitiveType().getLogicalTypeAnnotation() == null;
                boolean isOpenCv = schema.containsPath(new String[] {column.getPath()[0], "nChannels"});
                if (isBytes
                        && schema.getFieldCount() <= MOST_COLUMNS
                        && value(reader, column, 0)
                                .filter(value ->
                                        isOpenCv || FileFormat.of(value).isPresent())
                                .isPresent()) {
                    found.add(column.getPath()[0]);
                }
            }
            return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
        } catch (IOException | RuntimeException unreadable) { // Whoever reads the file says why.
            return Optional.empty();
        }
    }

    /** Returns the path that a row gives its picture, or else the number of the row and the file. */
    static String name(HadoopFile file, int row) {
        try (ParquetFileReader reader = ParquetSource.open(file)) {
            for (ColumnDescriptor column : reader.getFileMetaData().getSchema().getColumns()) {
                Optional<byte[]> path = PATHS.contains(column.getPrimitiveType().getName())
                        ? value(reader, column, row)
                        : Optional.empty();
                if (path.isPresent()) {
                    return PlainLine.of(new String(path.get(), StandardCharsets.UTF_8));
                }
            }
        } catch (IOException e) {
            throw DataProblems.unreadable(file.name(), e);
        }
        return row + " in " + file.name();
    }

    private static Optional<byte[]> value(ParquetFileReader reader, ColumnDescriptor column, long row)
            throws IOException {
        if (column.getPrimitiveType().getPrimitiveTypeName() != PrimitiveTypeName.BINARY
                || column.getMaxRepetitionLevel() > 0) {
            return Optional.empty();
        }
        MessageType schema = reader.getFileMetaData().getSchema();
        Type field = schema.getType(column.getPath()[0]);
        if (column.getPath().length > 2) {
            return Optional.empty();
        }
        MessageType projection = new MessageType(
                schema.getName(),
                field.isPrimitive() ? field : field.asGroupType().withNewFields(column.getPrimitiveType()));
        reader.setRequestedSchema(projection);
        long rest = row;
        for (int group = 0; group < reader.getRowGroups().size(); group++) {
            long rows = reader.getRowGroups().get(group).getRowCount();
            if (rest < rows) {
                ColumnReader values = ParquetRows.readers(reader.readRowGroup(group), projection)
                        .values()
                        .iterator()
                        .next();
                for (; rest > 0; rest--) {
                    ParquetRows.value(values);
                }
                return Optional.of(ParquetRows.value(values)).filter(value -> value.length > 0);
            }
            rest -= rows;
        }
        return Optional.empty();
    }
}
