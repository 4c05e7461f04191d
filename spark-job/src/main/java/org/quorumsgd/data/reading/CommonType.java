package org.quorumsgd.data.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.values.ColumnType;

/** Finds the type that holds a column's values in all files. The same rules apply inside structs, lists and maps. */
final class CommonType {
    private static final String VALUE = "value";

    /** Doubles hold all whole numbers up to this one. */
    private static final long LARGEST_EXACT = 1L << 53;

    /** The digits of 2^64. */
    private static final int DIGITS_OF_A_LONG = 20;

    private final String path;
    private final List<String> notes = new ArrayList<>();
    private final boolean keepsDigits;
    private boolean hasMadeTexts;

    /** @param path of the table, for messages */
    CommonType(String path, Set<Quirk> quirks) {
        this.path = path;
        keepsDigits = !quirks.contains(Quirk.ROUNDED_WHOLE_NUMBERS);
    }

    /** Returns a line for each column or field that has become text, or has lost digits. */
    List<String> notes() {
        return notes;
    }

    boolean hasMadeTexts() {
        return hasMadeTexts;
    }

    /** Returns the values of a column alone, as {@link #of} takes them. */
    static Dataset<Row> values(Dataset<Row> rows, Column column) {
        return rows.select(column.as(VALUE));
    }

    private static DataType typeOf(Dataset<Row> values) {
        return values.schema().fields()[0].dataType();
    }

    /** A file in which it has no value has no say, because its writer could not know the type. */
    DataType of(String name, List<Dataset<Row>> files) {
        Optional<DataType> ofAll = united(name, files).filter(type -> !rounds(type, files));
        if (ofAll.isPresent()) {
            return ofAll.get();
        }
        List<Dataset<Row>> present = files.stream()
                .filter(each -> !each.filter(functions.col(VALUE).isNotNull()).isEmpty())
                .toList();
        DataType type = united(name, present).orElseGet(() -> asText(name, types(present)));
        if (rounds(type, present)) {
            notes.add(
                    "Column " + name + " has the types " + listed(types(present))
                            + " in different files, so its whole numbers beyond 2^53 are rounded; write ids as integers in all files");
        }
        return type;
    }

    private boolean rounds(DataType common, List<Dataset<Row>> files) {
        Column isLong = functions.not(functions.col(VALUE).between(-LARGEST_EXACT, LARGEST_EXACT));
        return keepsDigits
                && common.equals(DataTypes.DoubleType)
                && files.stream()
                        .filter(each -> isWhole(typeOf(each)) && typeOf(each).defaultSize() >= Long.BYTES)
                        .anyMatch(each -> !each.filter(isLong).isEmpty());
    }

    /** Spark reads unsigned 64-bit integers as decimals. */
    private static boolean isWhole(DataType type) {
        return type instanceof IntegralType || (type instanceof DecimalType decimal && decimal.scale() == 0);
    }

    private static String listed(List<DataType> types) {
        return types.stream().map(DataType::catalogString).collect(Collectors.joining(" and "));
    }

    private static List<DataType> types(List<Dataset<Row>> files) {
        return files.stream().map(CommonType::typeOf).distinct().toList();
    }

    private Optional<DataType> united(String name, List<Dataset<Row>> files) {
        List<DataType> types = types(files);
        Column value = functions.col(VALUE);
        Function<Column, List<Dataset<Row>>> inner =
                column -> files.stream().map(each -> values(each, column)).toList();
        if (types.size() > 1 && types.stream().allMatch(ArrayType.class::isInstance)) {
            return Optional.of(DataTypes.createArrayType(of(name, inner.apply(functions.explode(value)))));
        }
        if (types.size() > 1 && types.stream().allMatch(MapType.class::isInstance)) {
            return Optional.of(DataTypes.createMapType(
                    of(name, inner.apply(functions.explode(functions.map_keys(value)))),
                    of(name, inner.apply(functions.explode(functions.map_values(value))))));
        }
        if (keepsDigits
                && types.size() > 1
                && types.stream().allMatch(CommonType::isWhole)
                && types.stream().anyMatch(DecimalType.class::isInstance)) {
            int digits = types.stream()
                    .mapToInt(type -> type instanceof DecimalType decimal ? decimal.precision() : DIGITS_OF_A_LONG)
                    .max()
                    .orElseThrow();
            return Optional.of(DataTypes.createDecimalType(digits, 0));
        }
        return types.size() > 1 && types.stream().allMatch(StructType.class::isInstance)
                ? Optional.of(ofStructs(name, files))
                : ofSingleValues(types);
    }

    private StructType ofStructs(String name, List<Dataset<Row>> files) {
        Map<String, List<Dataset<Row>>> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<String> names = new ArrayList<>();
        for (Dataset<Row> file : files) {
            for (String field : ((StructType) typeOf(file)).fieldNames()) {
                if (!fields.containsKey(field)) {
                    names.add(field);
                }
                fields.computeIfAbsent(field, first -> new ArrayList<>())
                        .add(values(file, functions.col(VALUE).getField(field)));
            }
        }
        return DataTypes.createStructType(names.stream()
                .map(field -> DataTypes.createStructField(
                        field, of(name + "." + field, Objects.requireNonNull(fields.get(field))), true))
                .toList());
    }

    private static Optional<DataType> ofSingleValues(List<DataType> types) {
        if (types.size() <= 1) {
            return Optional.of(types.isEmpty() ? DataTypes.StringType : types.get(0));
        }
        Set<ColumnType> kinds = types.stream().map(SparkColumn::typeOf).collect(Collectors.toSet());
        if (Set.of(ColumnType.NUMBER, ColumnType.BOOLEAN).containsAll(kinds)) {
            return Optional.of(
                    types.stream().allMatch(IntegralType.class::isInstance)
                            ? DataTypes.LongType
                            : DataTypes.DoubleType);
        }
        return Set.of(ColumnType.DATE, ColumnType.TIMESTAMP).containsAll(kinds)
                ? Optional.of(DataTypes.TimestampType)
                : Optional.empty();
    }

    private DataType asText(String name, List<DataType> types) {
        String listed = listed(types);
        if (types.stream().anyMatch(type -> SparkColumn.typeOf(type) == ColumnType.OTHER)) {
            throw InvalidInputException.of("Invalid type of column " + name + ": " + listed
                    + " (expected one type in all files of " + path + ")");
        }
        notes.add("Column " + name + " has the types " + listed
                + " in different files, so its type is detected from its text");
        hasMadeTexts = true;
        return DataTypes.StringType;
    }

    /** Converts a file's values. Those whose type had no say are all null. */
    static Column cast(Column value, DataType from, DataType to) {
        if (from.equals(to)) {
            return value;
        }
        if (from instanceof ArrayType given && to instanceof ArrayType wanted) {
            return functions.transform(
                    value, (Column element) -> cast(element, given.elementType(), wanted.elementType()));
        }
        if (from instanceof MapType given && to instanceof MapType wanted) {
            return functions.map_from_arrays(
                    functions.transform(
                            functions.map_keys(value), (Column key) -> cast(key, given.keyType(), wanted.keyType())),
                    functions.transform(
                            functions.map_values(value),
                            (Column each) -> cast(each, given.valueType(), wanted.valueType())));
        }
        if (from instanceof StructType given && to instanceof StructType wanted) {
            return functions.when(
                    value.isNotNull(),
                    functions.struct(Stream.of(wanted.fields())
                            .map(field -> TableReading.find(given, field.name())
                                    .map(own -> cast(value.getField(own.name()), own.dataType(), field.dataType()))
                                    .orElseGet(() -> functions.lit(null).cast(field.dataType()))
                                    .as(field.name()))
                            .toArray(Column[]::new)));
        }
        boolean fits =
                to instanceof StringType || ofSingleValues(List.of(from, to)).isPresent();
        return (fits ? value : functions.lit(null)).cast(to);
    }
}
