package org.quorumsgd.data.table.column;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.RawRow;

/** The columns that a {@link FeatureCoder} has selected, in one of Spark's rows from the place {@code first} on. */
final class SparkRow implements RawRow {
    private final InternalRow row;
    private final int first;
    private final ColumnKind[] kinds;
    private final List<Map<UTF8String, Integer>> indices;

    /** The array that was read last, and its column. */
    private @Nullable ArrayData array;

    private int arrayColumn;

    SparkRow(InternalRow row, int first, ColumnKind[] kinds, List<Map<UTF8String, Integer>> indices) {
        this.row = row;
        this.first = first;
        this.kinds = kinds;
        this.indices = indices;
    }

    private boolean isMissing(int column) {
        return row.isNullAt(first + column);
    }

    private ArrayData array(int column) {
        if (array == null || arrayColumn != column) {
            array = row.getArray(first + column);
            arrayColumn = column;
        }
        return array;
    }

    @Override
    public double number(int column, int element) {
        if (kinds[column] instanceof NumberKind number) {
            return number.storage().number(row, first + column);
        }
        return isMissing(column) || array(column).numElements() == 0
                ? Double.NaN
                : kinds[column].storage().number(array(column), element);
    }

    @Override
    public boolean isInteger(int column) {
        return kinds[column].storage().isIntegral();
    }

    @Override
    public long key(int column, int element) {
        return isInteger(column) ? kinds[column].storage().key(row, first + column) : RawRow.super.key(column, element);
    }

    @Override
    public float category(int column) {
        return isMissing(column)
                ? Float.NaN
                : indices.get(column).getOrDefault(row.getUTF8String(first + column), (int) Column.UNSEEN);
    }

    @Override
    public String text(int column) {
        return isMissing(column) ? "" : row.getUTF8String(first + column).toString();
    }

    @Override
    public int length(int column) {
        return isMissing(column) ? 0 : kinds[column].length(row, first + column);
    }

    @Override
    public float[] entries(int column) {
        return isMissing(column) ? new float[0] : kinds[column].entries(row, first + column, indices.get(column));
    }

    @Override
    public double offset() {
        return NumberStorage.DOUBLE.number(row, first + kinds.length);
    }
}
