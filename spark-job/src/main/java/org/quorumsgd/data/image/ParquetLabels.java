package org.quorumsgd.data.image;

import java.math.BigDecimal;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.jspecify.annotations.Nullable;

/** The labels of one Parquet file as texts, whatever their column's type. */
final class ParquetLabels {
    private ParquetLabels() {}

    /** The label at which the reader stands, which moves on; null where there is none. */
    static @Nullable String next(ColumnReader column) {
        boolean isNull =
                column.getCurrentDefinitionLevel() < column.getDescriptor().getMaxDefinitionLevel();
        String label = isNull ? null : text(column);
        column.consume();
        return label;
    }

    private static String text(ColumnReader column) {
        PrimitiveTypeName type = column.getDescriptor().getPrimitiveType().getPrimitiveTypeName();
        return switch (type) {
            case INT32 -> Integer.toString(column.getInteger());
            case INT64 -> Long.toString(column.getLong());
            case BOOLEAN -> column.getBoolean() ? "1" : "0";
            case FLOAT -> plain(column.getFloat());
            case DOUBLE -> plain(column.getDouble());
            default -> column.getBinary().toStringUsingUTF8();
        };
    }

    private static String plain(double number) {
        return Double.isFinite(number) ? new BigDecimal(number).toPlainString() : Double.toString(number);
    }
}
