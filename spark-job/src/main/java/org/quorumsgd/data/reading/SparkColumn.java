package org.quorumsgd.data.reading;

import static org.apache.spark.sql.functions.date_from_unix_date;
import static org.apache.spark.sql.functions.not;
import static org.apache.spark.sql.functions.timestamp_micros;
import static org.apache.spark.sql.functions.udf;
import static org.apache.spark.sql.functions.when;

import java.io.Serializable;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/** Applies the reading of a column to Spark's types and columns. */
public record SparkColumn(ColumnReading reading) implements Serializable {
    public static ColumnType typeOf(DataType type) {
        if (type instanceof NumericType) {
            return ColumnType.NUMBER;
        }
        if (type instanceof TimestampType || type instanceof TimestampNTZType) {
            return ColumnType.TIMESTAMP;
        }
        if (type instanceof DateType) {
            return ColumnType.DATE;
        }
        if (type instanceof BooleanType) {
            return ColumnType.BOOLEAN;
        }
        return type instanceof StringType ? ColumnType.TEXT : ColumnType.OTHER;
    }

    /** Returns one of Spark's types whose {@link #typeOf} is this one. */
    public static DataType typeFor(ColumnType type) {
        return switch (type) {
            case NUMBER -> DataTypes.DoubleType;
            case BOOLEAN -> DataTypes.BooleanType;
            case DATE -> DataTypes.DateType;
            case TIMESTAMP -> DataTypes.TimestampType;
            case TEXT -> DataTypes.StringType;
            case OTHER -> DataTypes.NullType;
        };
    }

    /** Returns the reading of a column whose source knows its type. */
    static ColumnReading typed(String name, DataType type) {
        WrittenForm form = type instanceof IntegralType ? WrittenForm.INTEGER : WrittenForm.NONE;
        return ColumnReading.of(name, typeOf(type), form);
    }

    /** Returns the reading that keeps a column of this type unchanged, apart from the missing values that the user has named. */
    ColumnReading asStored(DataType stored, List<String> named) {
        if (stored instanceof TimestampNTZType) {
            return ColumnReading.of(reading.name(), ColumnType.OTHER, WrittenForm.NONE);
        }
        return typeOf(stored) == reading.type()
                ? reading
                : typed(reading.name(), stored).withMissing(named);
    }

    /**
     * Converts a column to this type. A value that cannot be converted ends the job with an {@link InvalidInputException}.
     *
     * @param found the type that the column has
     * @param zone the time zone of times that name none
     */
    Column convert(Column value, DataType found, ZoneId zone) {
        ColumnType from = typeOf(found);
        if (reading.type() == ColumnType.OTHER) {
            return found instanceof NullType ? value.cast("array<float>") : value;
        }
        if (from == ColumnType.OTHER && !(found instanceof NullType)) {
            throw InvalidInputException.of(
                    "Invalid type of column " + reading.name() + ": " + found.catalogString() + " (expected "
                            + (reading.type() == ColumnType.TEXT ? "text" : reading.expected()) + ", as in training)");
        }
        if (reading.type() == ColumnType.TIMESTAMP && (found instanceof TimestampNTZType || from == ColumnType.DATE)) {
            return instant(value.cast(DataTypes.TimestampNTZType), zone);
        }
        if (from == reading.type()) {
            return switch (reading.type()) {
                case NUMBER -> withoutMissingNumbers(value, found);
                case TEXT -> withoutMissingTexts(value);
                default -> value;
            };
        }
        UDF1<@Nullable String, @Nullable Object> parse = text -> reading.parse(text, from, zone);
        Function<DataType, Column> parsed = result -> udf(parse, result).apply(value.cast("string"));
        return switch (reading.type()) {
            case NUMBER ->
                parsed.apply(reading.form() == WrittenForm.INTEGER ? DataTypes.LongType : DataTypes.DoubleType);
            case BOOLEAN -> parsed.apply(DataTypes.BooleanType);
            case DATE ->
                from == ColumnType.TIMESTAMP
                        ? day(value, found, zone)
                        : date_from_unix_date(parsed.apply(DataTypes.IntegerType));
            case TIMESTAMP -> timestamp_micros(parsed.apply(DataTypes.LongType));
            default -> parsed.apply(DataTypes.StringType);
        };
    }

    /** Returns whether a value is text that {@link #convert} rejects. */
    Column isUnreadable(Column text, ZoneId zone) {
        UDF1<@Nullable String, Boolean> unreadable = each -> reading.isUnreadable(each, zone);
        return udf(unreadable, DataTypes.BooleanType).apply(text);
    }

    private Column withoutMissingNumbers(Column number, DataType found) {
        Object[] codes = reading.storedMissingNumbers().stream()
                .map(code -> found instanceof FloatType ? (Object) code.floatValue() : code)
                .toArray();
        return codes.length == 0 ? number : when(not(number.isin(codes)), number);
    }

    private Column withoutMissingTexts(Column given) {
        Column text = reading.trimmed() ? functions.trim(given, " \t\r\n") : given;
        Object[] codes = Stream.concat(reading.missing().stream(), reading.trimmed() ? Stream.of("") : Stream.empty())
                .toArray();
        return codes.length == 0 ? text : when(not(text.isin(codes)), text);
    }

    /** Returns the instant of a wall-clock time in a zone. A cast would take the zone of the session. */
    private static Column instant(Column clock, ZoneId zone) {
        return functions.make_timestamp(
                functions.year(clock),
                functions.month(clock),
                functions.dayofmonth(clock),
                functions.hour(clock),
                functions.minute(clock),
                functions.date_part(functions.lit("SECONDS"), clock),
                functions.lit(zone.getId()));
    }

    private static Column day(Column time, DataType found, ZoneId zone) {
        return (found instanceof TimestampNTZType
                        ? time
                        : functions.convert_timezone(functions.lit(zone.getId()), time))
                .cast("date");
    }
}
