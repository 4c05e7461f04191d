package org.quorumsgd.training.gate;

import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.training.delivery.SampledRows;
import org.quorumsgd.values.ColumnType;

/** Turns columns of any type into the doubles and texts of a {@link Sample}. */
final class SampleValues {
    private static final int LONGEST_TEXT = 100;
    private static final double SECONDS_PER_DAY = 86_400;

    private SampleValues() {}

    /** Dates count in days, and lists, maps and vectors are their hashes. Empty ones are missing, as are numbers that are not finite. */
    static Column of(StructField field) {
        Column column = TableReading.quoted(field.name());
        return switch (SparkColumn.typeOf(field.dataType())) {
            case NUMBER, BOOLEAN ->
                functions.when(
                        functions.abs(column.cast("double")).lt(Double.POSITIVE_INFINITY),
                        column.cast("double").plus(0.0)); // adding 0 turns -0 into 0
            case DATE -> functions.unix_date(column).cast("double");
            case TIMESTAMP -> column.cast("timestamp").cast("double").divide(SECONDS_PER_DAY);
            case TEXT -> functions.when(column.notEqual(""), functions.substring(column, 1, LONGEST_TEXT));
            case OTHER ->
                functions.when(
                        field.dataType() instanceof ArrayType || field.dataType() instanceof MapType
                                ? functions.size(column).gt(0)
                                : column.isNotNull(),
                        SampledRows.hash(Stream.of(field)).cast("string"));
        };
    }

    static @Nullable Object read(InternalRow row, int index, ColumnType type) {
        if (row.isNullAt(index)) {
            return null;
        }
        return type == ColumnType.TEXT || type == ColumnType.OTHER
                ? row.getUTF8String(index).toString()
                : (Object) row.getDouble(index);
    }
}
