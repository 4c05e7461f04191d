package org.quorumsgd.table;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.RawRow;

/** The columns that a {@link FeatureCoder} has selected, in one of Spark's rows from the place {@code first} on. */
final class SparkRow implements RawRow {
    private final InternalRow row;
    private final int first;
    private final Column[] columns;
    private final NumberStorage[] storages;
    private final List<Map<UTF8String, Integer>> indices;

    /** The array that was read last, and its column. */
    private @Nullable ArrayData array;

    private int arrayColumn;

    SparkRow(
            InternalRow row,
            int first,
            Column[] columns,
            NumberStorage[] storages,
            List<Map<UTF8String, Integer>> indices) {
        this.row = row;
        this.first = first;
        this.columns = columns;
        this.storages = storages;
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
        if (columns[column].kind() != Column.Kind.NUMBERS) {
            return storages[column].number(row, first + column);
        }
        return length(column) == 0 ? Double.NaN : storages[column].number(array(column), element);
    }

    @Override
    public boolean isInteger(int column) {
        return storages[column].isIntegral();
    }

    @Override
    public long key(int column, int element) {
        return isInteger(column) ? storages[column].key(row, first + column) : RawRow.super.key(column, element);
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
        if (isMissing(column)) {
            return 0;
        }
        return columns[column].kind() == Column.Kind.SPARSE
                ? SparseValue.at(row, first + column).size()
                : array(column).numElements();
    }

    @Override
    public float[] entries(int column) {
        if (isMissing(column)) {
            return new float[0];
        }
        SparseValue vector = SparseValue.at(row, first + column);
        float[] entries = new float[2 * vector.entries()];
        for (int j = 0, at = 0; j < vector.stored(); j++) {
            if (vector.value(j) != 0) {
                entries[at++] = vector.index(j);
                entries[at++] = vector.value(j);
            }
        }
        return entries;
    }

    @Override
    public double offset() {
        return NumberStorage.DOUBLE.number(row, first + columns.length);
    }
}
