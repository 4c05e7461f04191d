package org.quorumsgd.reading;

import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.lit;
import static org.quorumsgd.reading.TableReading.quoted;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.HadoopReadOptions;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.util.HadoopInputFile;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.Type;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.IntegralType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.values.ColumnType;

/** Opens Parquet files, including two kinds that Spark rejects: times in nanoseconds, and files that disagree on a column's type. */
final class ParquetTable {
    private ParquetTable() {}

    /** The stored type of each column of a file, and of the columns that hold nanoseconds whether they are instants and not times on a clock. */
    private record Footer(Map<String, String> types, Map<String, Boolean> nanoseconds, boolean damaged)
            implements Serializable {}

    /**
     * Files that agree on their types, which Spark can read together.
     *
     * @param differ whether some files lack columns that others have; by default Spark takes the columns of one file
     */
    private record Group(SourceFiles files, Footer footer, boolean differ) {}

    static RawTable open(ReadRequest request, SourceFiles files) {
        ReaderOptions options = request.options();
        List<Footer> footers = files.inspect(request.session(), ParquetTable::footer);
        Map<Footer, List<String>> names = new LinkedHashMap<>();
        Map<String, Set<String>> types = new HashMap<>();
        for (int i = 0; i < footers.size(); i++) {
            Footer footer = footers.get(i);
            if (!footer.types().isEmpty()) {
                names.computeIfAbsent(footer, unknown -> new ArrayList<>())
                        .add(files.names().get(i));
                footer.types()
                        .forEach((name, type) -> types.computeIfAbsent(name, unknown -> new HashSet<>())
                                .add(type));
            }
        }
        if (types.values().stream().allMatch(found -> found.size() == 1)) {
            Footer all = new Footer(
                    Map.of(),
                    names.keySet().stream()
                            .flatMap(footer -> footer.nanoseconds().entrySet().stream())
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (one, same) -> one)),
                    false);
            Group whole = new Group(files, all, names.size() > 1);
            return RawTable.of(session -> read(session, whole, options), RawTable.Typing.TYPED, List.of());
        }
        // A damaged file is in no group, so Spark would never see it.
        for (int i = 0; i < footers.size(); i++) {
            if (footers.get(i).damaged()) {
                throw InvalidInputException.of(
                        "Invalid file: " + files.names().get(i) + " (expected Parquet; its footer cannot be read)");
            }
        }
        List<Group> groups = new ArrayList<>();
        names.forEach((footer, some) -> groups.add(new Group(files.only(some), footer, false)));
        return united(request, groups);
    }

    private static Footer footer(HadoopFiles hadoop, Path file) throws IOException {
        Footer footer = new Footer(new TreeMap<>(), new TreeMap<>(), false);
        HadoopInputFile input = HadoopInputFile.fromPath(file, hadoop.configuration());
        if (input.getLength() == 0 || file.getName().startsWith("_")) {
            return footer;
        }
        var schemaOnly = HadoopReadOptions.builder(hadoop.configuration())
                .withMetadataFilter(ParquetMetadataConverter.SKIP_ROW_GROUPS)
                .build();
        try (ParquetFileReader reader = ParquetFileReader.open(input, schemaOnly)) {
            for (Type column : reader.getFileMetaData().getSchema().getFields()) {
                footer.types().put(column.getName(), column.toString().replaceAll("\\b(required|optional) ", ""));
                if (column.getLogicalTypeAnnotation() instanceof TimestampLogicalTypeAnnotation time
                        && time.getUnit() == LogicalTypeAnnotation.TimeUnit.NANOS) {
                    footer.nanoseconds().put(column.getName(), time.isAdjustedToUTC());
                }
            }
        } catch (RuntimeException notParquet) {
            return new Footer(
                    new TreeMap<>(),
                    new TreeMap<>(),
                    true); // Spark reports the file, or skips it under ignoreCorruptFiles
        }
        return footer;
    }

    private static Dataset<Row> read(SparkSession session, Group group, ReaderOptions options) {
        Map<String, Boolean> nanoseconds = group.footer().nanoseconds();
        if (!nanoseconds.isEmpty()) {
            session.conf()
                    .set("spark.sql.legacy.parquet.nanosAsLong", "true"); // there is no option of the reader for it
        }
        Map<String, String> merging = group.differ() ? Map.of("mergeSchema", "true") : Map.of();
        Dataset<Row> rows = group.files()
                .load(session.read().format("parquet").options(merging).options(options.forSpark()));
        for (String name : rows.columns()) {
            Boolean isInstant = nanoseconds.get(name);
            if (isInstant != null) {
                Column micros = functions.call_function("div", quoted(name), functions.lit(1000));
                rows = rows.withColumn(
                        name,
                        isInstant
                                ? functions.timestamp_micros(micros)
                                : expr("timestamp_ntz'1970-01-01 00:00:00'")
                                        .plus(expr("interval 1 microsecond").multiply(micros)));
            }
        }
        return rows;
    }

    /** Gives each column a type that holds its values in all files. A column that has no value in a file has no say there. */
    private static RawTable united(ReadRequest request, List<Group> groups) {
        ReaderOptions options = request.options();
        List<Dataset<Row>> parts = groups.stream()
                .map(group -> read(request.session(), group, options))
                .toList();
        Map<String, DataType> united = new LinkedHashMap<>();
        List<Set<String>> present = new ArrayList<>();
        parts.forEach(part -> present.add(new HashSet<>(List.of(part.columns()))));
        List<String> notes = new ArrayList<>();
        for (String name : parts.stream()
                .flatMap(part -> Arrays.stream(part.columns()))
                .distinct()
                .toList()) {
            List<DataType> types = types(name, parts, present);
            if (common(types).isEmpty()) {
                for (int i = 0; i < parts.size(); i++) {
                    if (present.get(i).contains(name)
                            && parts.get(i).filter(quoted(name).isNotNull()).isEmpty()) {
                        present.get(i).remove(name);
                    }
                }
                types = types(name, parts, present);
            }
            String listed = types.stream().map(DataType::catalogString).collect(Collectors.joining(" and "));
            if (common(types).isEmpty()) {
                if (types.stream().anyMatch(type -> SparkColumn.typeOf(type) == ColumnType.OTHER)) {
                    throw InvalidInputException.of("Invalid type of column " + name + ": " + listed
                            + " (expected one type in all files of " + request.path() + ")");
                }
                notes.add("Column " + name + " has the types " + listed
                        + " in different files, so its type is detected from its text");
            }
            united.put(name, common(types).orElse(DataTypes.StringType));
        }
        return RawTable.of(
                session -> IntStream.range(0, groups.size())
                        .mapToObj(i -> read(session, groups.get(i), options).select(cast(united, present.get(i))))
                        .reduce(Dataset::union)
                        .orElseThrow(),
                notes.isEmpty() ? RawTable.Typing.TYPED : RawTable.Typing.LOOSE,
                notes);
    }

    private static List<DataType> types(String name, List<Dataset<Row>> parts, List<Set<String>> present) {
        return IntStream.range(0, parts.size())
                .filter(i -> present.get(i).contains(name))
                .mapToObj(i -> parts.get(i).schema().apply(name).dataType())
                .distinct()
                .toList();
    }

    private static Optional<DataType> common(List<DataType> types) {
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
        if (Set.of(ColumnType.DATE, ColumnType.TIMESTAMP).containsAll(kinds)) {
            return Optional.of(DataTypes.TimestampType);
        }
        return types.stream().allMatch(ArrayType.class::isInstance)
                ? common(types.stream()
                                .map(type -> ((ArrayType) type).elementType())
                                .distinct()
                                .toList())
                        .map(DataTypes::createArrayType)
                : Optional.empty();
    }

    private static Column[] cast(Map<String, DataType> types, Set<String> present) {
        return types.entrySet().stream()
                .map(column -> (present.contains(column.getKey()) ? quoted(column.getKey()) : lit(null))
                        .cast(column.getValue())
                        .as(column.getKey()))
                .toArray(Column[]::new);
    }
}
