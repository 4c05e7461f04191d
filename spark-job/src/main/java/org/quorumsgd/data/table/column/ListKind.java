package org.quorumsgd.data.table.column;

import java.util.function.IntToDoubleFunction;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Column;

/** An array of ids or words of any length, such as tags or a basket. */
public record ListKind() implements KeyedKind {
    @Override
    public boolean isOf(DataType type) {
        return type instanceof ArrayType array && ColumnCasts.isKey(array.elementType());
    }

    @Override
    public boolean accepts(DataType type) {
        return isOf(type) || ColumnCasts.mayBeEmpty(type);
    }

    @Override
    public String expected() {
        return "a list";
    }

    @Override
    public org.apache.spark.sql.Column select(StructField field) {
        return isOf(field.dataType())
                ? ColumnCasts.keys(TableReading.quoted(field.name()), ((ArrayType) field.dataType()).elementType())
                : ColumnCasts.empty(field, "array<string>", expected());
    }

    @Override
    public ArrayData keys(InternalRow row, int place) {
        return row.getArray(place);
    }

    @Override
    public IntToDoubleFunction numbers(InternalRow row, int place) {
        return j -> 1;
    }

    @Override
    public double sample(InternalRow row, int place) {
        return (double) (hash(0, row, place, false) >>> 11);
    }

    @Override
    public Column.Kind stored() {
        return Column.Kind.LIST;
    }
}
