package org.quorumsgd.data.split;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.when;
import static org.apache.spark.sql.functions.xxhash64;
import static org.quorumsgd.data.reading.TableReading.quoted;

import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.ml.linalg.SparseVector;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.expressions.UserDefinedFunction;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.run.SplitRule;

/** Computes the position of each row under a rule. It depends on the row's values, but not on their types, file or partition. */
final class Positions {
    private static final int LONGEST_DENSE = 4096;
    private static final UserDefinedFunction ELEMENTS = functions.udf(
            (UDF1<Vector, float @Nullable []>) Positions::elements, DataTypes.createArrayType(DataTypes.FloatType));

    private Positions() {}

    /** Returns the position as a double, which is null where the stated time, entity or identifier is missing. */
    static Column of(StructType schema, SplitRule rule) {
        if (rule.by() == SplitBy.TIME) {
            Column time = number(schema.apply(rule.columns().get(0)));
            return when(functions.abs(time).lt(Double.POSITIVE_INFINITY), time);
        }
        boolean isStated = rule.notFeatures().containsAll(rule.columns());
        if (isStated || rule.by() == SplitBy.ENTITY) {
            Column name = name(schema.apply(rule.columns().get(0)));
            Column named = when(name.isNotNull(), uniform(xxhash64(name)));
            // Nobody has promised that a found id is complete, so a row without it stands for itself.
            List<String> all = Stream.of(schema.fields())
                    .filter(field -> isNumber(field.dataType()) || field.dataType() instanceof StringType)
                    .map(StructField::name)
                    .sorted()
                    .toList();
            return isStated ? named : named.otherwise(uniform(xxhash64(values(schema, all))));
        }
        Column hash = xxhash64(values(schema, rule.columns()));
        if (rule.numbered()) {
            // Copies may differ beyond the precision of a float, or in columns that an inherited rule does not hash.
            Column[] exact = Stream.of(schema.fields())
                    .filter(field -> isHashable(field.dataType()))
                    .map(Positions::exact)
                    .toArray(Column[]::new);
            Column copy = functions.row_number().over(Window.partitionBy(hash).orderBy(xxhash64(exact)));
            Column numbered = xxhash64(hash, copy);
            return uniform(
                    rule.together() == null
                            ? numbered
                            : when(
                                            functions
                                                    .count("*")
                                                    .over(Window.partitionBy(hash))
                                                    .leq(rule.together()),
                                            hash)
                                    .otherwise(numbered));
        }
        return uniform(hash);
    }

    /** Maps a hash to [0, 1). */
    static Column uniform(Column hash) {
        return functions.shiftrightunsigned(hash, 11).cast("double").multiply(0x1p-53);
    }

    /** Returns whether a label is there: neither null nor, for a number, NaN or infinite. */
    static Column isPresent(StructField label) {
        return isNumber(label.dataType())
                ? functions.abs(number(label)).lt(Double.POSITIVE_INFINITY)
                : quoted(label.name()).isNotNull();
    }

    static boolean isHashable(DataType type) {
        return isNumber(type)
                || isNested(type)
                || type.typeName().equals("vector")
                || type instanceof StringType
                || type instanceof BinaryType;
    }

    private static boolean isNested(DataType type) {
        return type instanceof StructType || type instanceof ArrayType || type instanceof MapType;
    }

    /** Spark cannot hash maps, wherever they are nested. */
    private static Column exact(StructField field) {
        boolean hasMap = field.dataType().catalogString().contains("map<");
        return hasMap ? functions.to_json(quoted(field.name())) : quoted(field.name());
    }

    static boolean isNumber(DataType type) {
        return type instanceof NumericType || type instanceof BooleanType || isDate(type);
    }

    static boolean isDate(DataType type) {
        return type instanceof DateType || type instanceof TimestampType || type instanceof TimestampNTZType;
    }

    private static Column[] values(StructType schema, List<String> names) {
        return names.stream().map(name -> value(schema.apply(name))).toArray(Column[]::new);
    }

    /** Numbers count as floats, and NaN and the empty text as missing, because file formats differ in these. */
    private static Column value(StructField field) {
        DataType type = field.dataType();
        Column column = quoted(field.name());
        if (isNumber(type)) {
            // CASE WHEN generates much more code, and a scan with too much code loses whole-stage compilation.
            Column number = type instanceof FloatType ? column : number(field).cast("float");
            return functions.nanvl(number, lit(null).cast("float"));
        }
        if (type.typeName().equals("vector")) {
            return ELEMENTS.apply(column);
        }
        if (type instanceof ArrayType array && array.elementType() instanceof NumericType) {
            return column.cast("array<float>");
        }
        return type instanceof StringType ? when(column.notEqual(""), column) : exact(field);
    }

    /** Returns the elements of a short vector, and the indices and values of a long one's entries, however it is stored. */
    private static float @Nullable [] elements(@Nullable Vector vector) {
        if (vector == null) {
            return null;
        }
        double[] numbers = vector.size() <= LONGEST_DENSE ? vector.toArray() : entries(vector.toSparse());
        float[] floats = new float[numbers.length];
        for (int i = 0; i < floats.length; i++) {
            floats[i] = (float) numbers[i];
        }
        return floats;
    }

    private static double[] entries(SparseVector vector) {
        return DoubleStream.concat(IntStream.of(vector.indices()).asDoubleStream(), DoubleStream.of(vector.values()))
                .toArray();
    }

    /** Returns an identifier as text with all its digits, so that 12, 12.0 and "12" are the same. */
    private static Column name(StructField field) {
        Column column = quoted(field.name());
        if (field.dataType() instanceof NumericType) {
            Column whole = SparkLine.tryCast(column, DataTypes.LongType);
            return when(functions.isnan(column.cast("double")), lit(null))
                    .when(whole.equalTo(column), whole.cast("string"))
                    .otherwise(column.cast("string"));
        }
        Column text = column.cast("string");
        return when(text.notEqual(""), text);
    }

    /** Dates and timestamps become days since 1970. */
    static Column number(StructField field) {
        Column column = quoted(field.name());
        if (field.dataType() instanceof DateType) {
            return functions.unix_date(column).cast("double");
        }
        return isDate(field.dataType())
                ? functions.unix_micros(column.cast("timestamp")).divide(86_400e6)
                : column.cast("double");
    }
}
