package org.quorumsgd.data.table.column;

import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Column.Kind;

/** A map from ids or words to numbers, such as quantities. It is selected as its keys and its values, because Spark cannot compare maps. */
record MapKind() implements KeyedKind {
    @Override
    public boolean isOf(DataType type) {
        return type instanceof MapType map
                && ColumnCasts.isKey(map.keyType())
                && (map.valueType() instanceof NumericType || map.valueType() instanceof BooleanType);
    }

    /** Spark reads the objects of a JSON file as structs. */
    @Override
    public boolean accepts(DataType type) {
        return isOf(type)
                || ColumnCasts.mayBeEmpty(type)
                || (type instanceof StructType struct
                        && Stream.of(struct.fields()).map(StructField::dataType).allMatch(NumberKind.FLOAT::accepts));
    }

    @Override
    public String expected() {
        return "a map to numbers";
    }

    @Override
    public List<StatedKinds.Kind> treatments() {
        return List.of();
    }

    @Override
    public Column select(StructField field) {
        Column value = TableReading.quoted(field.name());
        if (field.dataType() instanceof MapType map) {
            return pair(value, ColumnCasts.keys(functions.map_keys(value), map.keyType()), functions.map_values(value));
        }
        if (field.dataType() instanceof StructType struct) {
            Column[] numbers = Stream.of(struct.fields())
                    .map(each -> ColumnCasts.number(value.getField(each.name()), each.dataType(), field.name())
                            .cast("float"))
                    .toArray(Column[]::new);
            return pair(value, functions.lit(struct.fieldNames()), functions.array(numbers));
        }
        return ColumnCasts.empty(field, "struct<keys:array<string>,numbers:array<float>>", expected());
    }

    private static Column pair(Column map, Column keys, Column numbers) {
        return functions.when(
                map.isNotNull(),
                functions.struct(keys.as("keys"), numbers.cast("array<float>").as("numbers")));
    }

    @Override
    public ArrayData keys(InternalRow row, int place) {
        return row.getStruct(place, 2).getArray(0);
    }

    @Override
    public IntToDoubleFunction numbers(InternalRow row, int place) {
        ArrayData numbers = row.getStruct(place, 2).getArray(1);
        return j -> NumberStorage.FLOAT.number(numbers, j);
    }

    @Override
    public double sample(InternalRow row, int place) {
        return SparseKind.meanMagnitude(entries(row, place, Map.of()));
    }

    @Override
    public float scale(Fitting fitting) {
        return SparseKind.scale(fitting.sample().get());
    }

    @Override
    public Kind stored() {
        return Kind.MAP;
    }
}
