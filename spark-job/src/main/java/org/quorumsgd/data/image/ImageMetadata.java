package org.quorumsgd.data.image;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.time.temporal.JulianFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.schema.LogicalTypeAnnotation.DateLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.Type;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.HadoopFile;
import org.quorumsgd.platform.io.HadoopFiles;

/** Reads a further column beside images, such as their time or patient: from their Parquet files, or from a CSV file in their folder. */
final class ImageMetadata {
    private ImageMetadata() {}

    /**
     * Returns the column's value for each row as text, which is empty where it is missing and in ISO 8601 for a date. Returns nothing if the
     * source has no such column.
     */
    static Optional<List<String>> column(ImageSource images, String name, DataSettings settings, HadoopFiles files) {
        ImageSource source = images instanceof KeptSource kept ? kept.source() : images;
        if (source instanceof FolderSource folder) {
            Map<String, String> values =
                    ImageDataSets.layout(files, settings.path(), settings).column(name);
            return Optional.of(IntStream.range(0, folder.size())
                            .mapToObj(row -> values.getOrDefault(folder.images().path(row), ""))
                            .toList())
                    .filter(found -> !values.isEmpty());
        }
        List<String> values = new ArrayList<>();
        boolean isThere = source instanceof ParquetSource table
                && table.parts().stream().allMatch(file -> add(file, name, values));
        return isThere ? Optional.of(values) : Optional.empty();
    }

    /** Adds the values of one file, and returns whether it has the column. */
    private static boolean add(HadoopFile file, String name, List<String> values) {
        try (ParquetFileReader reader = ParquetSource.open(file)) {
            Optional<String> ofFolder = TableFiles.partitionValue(file, name);
            if (ofFolder.isPresent()) {
                String value = ofFolder.get().equals(TableFiles.NULL_PARTITION) ? "" : ofFolder.get();
                values.addAll(Collections.nCopies((int) reader.getRecordCount(), value));
                return true;
            }
            MessageType schema = reader.getFooter().getFileMetaData().getSchema();
            if (!schema.containsField(name)
                    || !schema.getType(name).isPrimitive()
                    || schema.getType(name).isRepetition(Type.Repetition.REPEATED)) {
                return false;
            }
            MessageType projection = new MessageType(schema.getName(), schema.getType(name));
            reader.setRequestedSchema(projection);
            for (PageReadStore pages = reader.readNextRowGroup(); pages != null; pages = reader.readNextRowGroup()) {
                ColumnReader column = ParquetRows.readers(pages, projection)
                        .values()
                        .iterator()
                        .next();
                for (long row = 0; row < pages.getRowCount(); row++) {
                    values.add(next(column));
                }
            }
            return true;
        } catch (IOException e) {
            throw DataProblems.unreadable(file.name(), e);
        }
    }

    private static String next(ColumnReader column) {
        boolean isNull =
                column.getCurrentDefinitionLevel() < column.getDescriptor().getMaxDefinitionLevel();
        Optional<String> date = isNull ? Optional.empty() : date(column);
        if (date.isEmpty()) {
            return Objects.requireNonNullElse(ParquetLabels.next(column), "");
        }
        column.consume();
        return date.get();
    }

    /** INT96, in which Spark writes timestamps, holds the nanoseconds of the day and then the Julian day. */
    private static Optional<String> date(ColumnReader column) {
        PrimitiveType type = column.getDescriptor().getPrimitiveType();
        if (type.getLogicalTypeAnnotation() instanceof DateLogicalTypeAnnotation) {
            return Optional.of(LocalDate.ofEpochDay(column.getInteger()).toString());
        }
        if (type.getLogicalTypeAnnotation() instanceof TimestampLogicalTypeAnnotation timestamp) {
            ChronoUnit unit = ChronoUnit.valueOf(timestamp.getUnit().name());
            return Optional.of(Instant.EPOCH.plus(column.getLong(), unit).toString());
        }
        if (type.getPrimitiveTypeName() == PrimitiveType.PrimitiveTypeName.INT96) {
            ByteBuffer bytes = ByteBuffer.wrap(column.getBinary().getBytes()).order(ByteOrder.LITTLE_ENDIAN);
            LocalDate day = LocalDate.EPOCH.with(JulianFields.JULIAN_DAY, bytes.getInt(Long.BYTES));
            return Optional.of(day.atStartOfDay().plusNanos(bytes.getLong(0)).toString());
        }
        return Optional.empty();
    }
}
