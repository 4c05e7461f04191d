package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.config.InvalidInputException;

/**
 * A column of ids, or of lists of ids.
 *
 * @param place in a row
 * @param type of one id
 */
record IdColumn(String name, int place, DataType type, boolean isList, String vocabulary) implements Serializable {
    /** From here on, a double may have lost digits. */
    private static final double INEXACT = 0x1p53;

    /**
     * Returns those of the numbered columns that a schema has.
     *
     * @throws InvalidInputException if one cannot hold ids
     */
    static List<IdColumn> in(StructType schema, Map<String, String> numbered) {
        List<IdColumn> columns = new ArrayList<>();
        for (StructField field : schema.fields()) {
            String vocabulary = numbered.get(field.name());
            if (vocabulary == null) {
                continue;
            }
            DataType type = field.dataType() instanceof ArrayType list ? list.elementType() : field.dataType();
            if (!holdsIds(type)) {
                throw InvalidInputException.of("Invalid type of column " + field.name() + ": "
                        + field.dataType().catalogString()
                        + " (expected ids as text or whole numbers, or a list of them)");
            }
            columns.add(new IdColumn(
                    field.name(),
                    schema.fieldIndex(field.name()),
                    type,
                    field.dataType() instanceof ArrayType,
                    vocabulary));
        }
        return columns;
    }

    /** pandas turns whole numbers into doubles if one is missing. */
    private static boolean holdsIds(DataType type) {
        return type instanceof StringType
                || type instanceof IntegralType
                || (type instanceof DecimalType decimal && decimal.scale() == 0)
                || type.equals(DataTypes.DoubleType)
                || type.equals(DataTypes.NullType);
    }

    DataType numberedType() {
        return isList ? DataTypes.createArrayType(DataTypes.IntegerType) : DataTypes.IntegerType;
    }

    /** Hands on the key of each id in a row. */
    void keys(InternalRow row, LongConsumer keys) {
        if (!isList) {
            key(row, place).ifPresent(keys);
        } else if (!row.isNullAt(place)) {
            ArrayData list = row.getArray(place);
            for (int i = 0; i < list.numElements(); i++) {
                key(list, i).ifPresent(keys);
            }
        }
    }

    /** Returns a value of the {@link #numberedType}. A missing list becomes an empty one. */
    Object indices(InternalRow row, Vocabulary known) {
        if (!isList) {
            return index(row, place, known);
        }
        ArrayData list = row.isNullAt(place) ? UnsafeArrayData.fromPrimitiveArray(new int[0]) : row.getArray(place);
        int[] indices = new int[list.numElements()];
        for (int i = 0; i < indices.length; i++) {
            indices[i] = index(list, i, known);
        }
        return UnsafeArrayData.fromPrimitiveArray(indices);
    }

    private int index(SpecializedGetters values, int at, Vocabulary known) {
        OptionalLong key = key(values, at);
        return key.isPresent() ? known.index(key.getAsLong()) : Vocabulary.UNKNOWN;
    }

    private OptionalLong key(SpecializedGetters values, int at) {
        if (values.isNullAt(at)) {
            return OptionalLong.empty();
        }
        Object id = values.get(at, type);
        if (id instanceof Double number) {
            if (number.isNaN()) {
                return OptionalLong.empty();
            }
            if (number != Math.rint(number) || Math.abs(number) >= INEXACT) {
                throw InvalidInputException.of("Invalid id in column " + name + ": " + number
                        + " (expected text or a whole number; a double keeps only 15 digits)");
            }
        }
        return OptionalLong.of(
                id instanceof Number number
                        ? Vocabulary.key(number.longValue())
                        : Vocabulary.key(id instanceof UTF8String text ? text : UTF8String.fromString(id.toString())));
    }
}
