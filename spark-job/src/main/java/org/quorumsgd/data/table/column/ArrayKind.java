package org.quorumsgd.data.table.column;

import static org.apache.spark.ml.functions.vector_to_array;
import static org.apache.spark.sql.functions.when;

import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.random.RandomStreams;

/** An array or a Spark ML vector of one length, whose elements mean what their positions say. */
record ArrayKind(NumberStorage storage) implements ColumnKind {
    @Override
    public boolean isOf(DataType type) {
        return ColumnCasts.isVector(type)
                || (type instanceof ArrayType array
                        && (array.elementType() instanceof NumericType || array.elementType() instanceof BooleanType));
    }

    @Override
    public List<StatedKinds.Kind> treatments() {
        return StatedKinds.Kind.scalarAnd(StatedKinds.Kind.LIST);
    }

    @Override
    public ColumnKind as(StatedKinds.Kind stated, NumberStorage exact) {
        return stated == StatedKinds.Kind.LIST ? new ListKind() : new ArrayKind(exact);
    }

    @Override
    public boolean hasNumbers() {
        return true;
    }

    @Override
    public Column select(StructField field) {
        Column value = TableReading.quoted(field.name());
        return ColumnCasts.isVector(field.dataType())
                ? when(
                        value.isNotNull(),
                        vector_to_array(value, storage == NumberStorage.FLOAT ? "float32" : "float64"))
                : value.cast("array<" + storage.sql + ">");
    }

    @Override
    public long hash(long hash, InternalRow row, int place, boolean exact) {
        ArrayData array = row.getArray(place);
        long all = RandomStreams.absorb(hash, array.numElements());
        for (int j = 0; j < array.numElements(); j++) {
            all = storage.hash(all, array, j, exact);
        }
        return all;
    }

    @Override
    public void scan(InternalRow row, int place, boolean training, ColumnScan scan) {
        ArrayData array = row.getArray(place);
        scan.addLength(array.numElements());
        for (int j = 0; training && j < array.numElements(); j++) {
            scan.addNumber(j, (float) storage.number(array, j));
        }
    }

    @Override
    public double sample(InternalRow row, int place) {
        return length(row, place);
    }

    @Override
    public int length(InternalRow row, int place) {
        return row.getArray(place).numElements();
    }
}
