package org.quorumsgd.table;

import static org.apache.spark.ml.functions.vector_to_array;
import static org.apache.spark.sql.functions.array;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.length;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.octet_length;
import static org.apache.spark.sql.functions.udf;
import static org.apache.spark.sql.functions.when;

import java.util.Arrays;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.api.java.UDF2;
import org.apache.spark.sql.expressions.UserDefinedFunction;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.table.SelectedColumns.Feature;
import org.quorumsgd.table.SelectedColumns.Kind;

/** Converts the columns of a table to the few types that are learnt from. Dates and times become days since 1970. */
final class ColumnCasts {
    private static final UserDefinedFunction COMPOSED = udf(
            (UDF1<String, @Nullable String>) text -> text == null ? null : ComposedText.of(text), DataTypes.StringType);

    private static final UserDefinedFunction NUMBER_IN_TEXT =
            udf((UDF2<String, String, @Nullable Double>) ColumnCasts::numberInText, DataTypes.DoubleType);

    private ColumnCasts() {}

    static boolean isDate(DataType type) {
        return type instanceof DateType || type instanceof TimestampType || type instanceof TimestampNTZType;
    }

    /** How a column of the type can be learnt from; null where it cannot. */
    static @Nullable Kind kind(DataType type) {
        if (type instanceof StringType) {
            return Kind.TEXT;
        }
        if (isVector(type)) {
            return Kind.NUMBERS;
        }
        if (type instanceof ArrayType array) {
            return array.elementType() instanceof NumericType || array.elementType() instanceof BooleanType
                    ? Kind.NUMBERS
                    : null;
        }
        boolean number = type instanceof NumericType || type instanceof BooleanType || isDate(type);
        return number ? Kind.NUMBER : null;
    }

    /** Selects a number, an array of numbers, a text or a sparse vector. */
    static Column column(StructType schema, Feature feature) {
        return switch (feature.kind()) {
            case NUMBER -> number(schema, feature.name(), feature.storage().sql);
            case NUMBERS ->
                isVector(schema.apply(feature.name()).dataType())
                        ? when(
                                quoted(feature.name()).isNotNull(),
                                vector_to_array(
                                        quoted(feature.name()),
                                        feature.storage() == NumberStorage.FLOAT ? "float32" : "float64"))
                        : quoted(feature.name()).cast("array<" + feature.storage().sql + ">");
            case TEXT -> text(feature.name());
            case SPARSE -> quoted(feature.name());
        };
    }

    /** Whether a column is there, and can be learnt from as it was in training. */
    static boolean fits(StructType schema, String name, Kind kind, Problems problems) {
        if (!Arrays.asList(schema.fieldNames()).contains(name)) {
            problems.invalid("column " + name, "none", "the column that the model was trained with");
            return false;
        }
        DataType type = schema.apply(name).dataType();
        Kind found = kind(type);
        // In a text file codes may look like numbers, and gaps alone are text.
        boolean fits = found == kind
                || kind == Kind.SPARSE && isVector(type)
                || kind == Kind.TEXT && type instanceof IntegralType
                || kind == Kind.NUMBER && found == Kind.TEXT;
        if (!fits) {
            problems.invalid(
                    "type of column " + name,
                    type.catalogString(),
                    kind == Kind.TEXT ? "text, as in training" : "numbers, as in training");
        }
        return fits;
    }

    static Column text(String name) {
        Column text = quoted(name).cast("string");
        Column isAscii = length(text).equalTo(octet_length(text));
        return when(isAscii, text).otherwise(COMPOSED.apply(text));
    }

    /** Spark ML's, dense or sparse. */
    static boolean isVector(DataType type) {
        return type.typeName().equals("vector");
    }

    static Column number(StructType schema, String name, String type) {
        DataType found = schema.apply(name).dataType();
        if (found instanceof StringType) {
            return NUMBER_IN_TEXT.apply(quoted(name), lit(name)).cast(type);
        }
        String quoted = "`" + name.replace("`", "``") + "`";
        if (found instanceof DateType) {
            return expr("unix_date(" + quoted + ")").cast(type);
        }
        if (found instanceof TimestampType || found instanceof TimestampNTZType) {
            return expr("unix_micros(cast(" + quoted + " as timestamp))")
                    .divide(lit(86_400e6))
                    .cast(type);
        }
        return quoted(name).cast(type);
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

    static Column quoted(String name) {
        return col("`" + name.replace("`", "``") + "`");
    }
}
