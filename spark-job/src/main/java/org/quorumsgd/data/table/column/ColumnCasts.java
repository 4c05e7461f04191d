package org.quorumsgd.data.table.column;

import static org.apache.spark.sql.functions.length;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.octet_length;
import static org.apache.spark.sql.functions.udf;
import static org.apache.spark.sql.functions.when;
import static org.quorumsgd.data.reading.TableReading.quoted;

import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.api.java.UDF2;
import org.apache.spark.sql.expressions.UserDefinedFunction;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.FractionalType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.model.features.Spellings;

/** Converts the columns of a table to the few types that are learnt from. Dates and times become days since 1970. */
public final class ColumnCasts {
    private static final UserDefinedFunction COMPOSED = udf(
            (UDF1<String, @Nullable String>) text -> text == null ? null : ComposedText.of(text), DataTypes.StringType);

    private static final UserDefinedFunction NUMBER_IN_TEXT =
            udf((UDF2<String, String, @Nullable Double>) ColumnCasts::numberInText, DataTypes.DoubleType);

    private static final UserDefinedFunction PLAIN_NUMBER = udf(
            (UDF1<Object, @Nullable String>) x -> x instanceof Number number ? Spellings.shortest(number) : null,
            DataTypes.StringType);

    private ColumnCasts() {}

    static boolean isDate(DataType type) {
        return type instanceof DateType || type instanceof TimestampType || type instanceof TimestampNTZType;
    }

    public static Column text(Column value) {
        Column text = value.cast("string");
        Column isAscii = length(text).equalTo(octet_length(text));
        return when(isAscii, text).otherwise(COMPOSED.apply(text));
    }

    /** Spark ML's, dense or sparse. */
    public static boolean isVector(DataType type) {
        return type.typeName().equals("vector");
    }

    public static Column number(StructField field, String type) {
        return number(quoted(field.name()), field.dataType(), field.name()).cast(type);
    }

    static Column number(Column value, DataType found, String name) {
        if (found instanceof StringType) {
            return NUMBER_IN_TEXT.apply(value, lit(name));
        }
        if (found instanceof DateType) {
            return functions.unix_date(value);
        }
        return isDate(found) ? functions.unix_micros(value.cast("timestamp")).divide(lit(86_400e6)) : value;
    }

    private static @Nullable Double numberInText(@Nullable String text, String column) {
        if (text == null || text.isBlank()) {
            return null;
        }
        try {
            return Double.valueOf(text);
        } catch (NumberFormatException e) {
            throw InvalidInputException.of(
                    "Invalid value of column " + column + ": " + text + " (expected a number, as in training)");
        }
    }

    static boolean isKey(DataType type) {
        return type instanceof StringType || type instanceof NumericType;
    }

    /** Converts an array of keys to texts, so that 12, 12.0 and "12" are one key. */
    static Column keys(Column array, DataType element) {
        return element instanceof FractionalType
                ? functions.transform(array, key -> PLAIN_NUMBER.apply(key))
                : array.cast("array<string>");
    }

    /** Returns whether JSON or pandas give this type to a nested column that has no values. */
    static boolean mayBeEmpty(DataType type) {
        return type instanceof ArrayType array
                ? mayBeEmpty(array.elementType())
                : isKey(type) || type instanceof NullType;
    }

    /** Returns nulls of a type, and rejects any value. */
    static Column empty(StructField field, String type, String expected) {
        String name = field.name();
        UDF1<@Nullable String, @Nullable Object> reject = text -> {
            if (text != null && !List.of("[]", "NaN").contains(text)) {
                throw InvalidInputException.of("Invalid value of column " + name + ": " + text + " (expected "
                        + expected + ", as in training; in SQL, from_json reads one from text)");
            }
            return null;
        };
        return udf(reject, DataType.fromDDL(type)).apply(quoted(name).cast("string"));
    }
}
