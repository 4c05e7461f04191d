package org.quorumsgd.data.reading;

import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.lit;
import static org.quorumsgd.data.reading.TableReading.quoted;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.HadoopReadOptions;
import org.apache.parquet.bytes.BytesUtils;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Util;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.util.HadoopInputFile;
import org.apache.parquet.io.SeekableInputStream;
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
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.platform.io.HadoopFiles;

/** Opens Parquet files, including two kinds that Spark rejects: times in nanoseconds, and files that disagree on a column's type. */
final class ParquetTable {
    /** Stands between the names of a struct and its field, which may have points. */
    private static final String SEPARATOR = "\0";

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
        Set<Quirk> quirks = request.quirks();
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
            return RawTable.of(session -> read(session, whole, options, quirks), RawTable.Typing.TYPED, List.of());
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
                addNanoseconds(column, column.getName(), footer.nanoseconds());
            }
        } catch (RuntimeException notParquet) {
            refuseHalfFloats(input);
            return new Footer(
                    new TreeMap<>(),
                    new TreeMap<>(),
                    true); // Spark reports the file, or skips it under ignoreCorruptFiles
        }
        return footer;
    }

    /** The elements of a list have its name, without those of the two groups around them. */
    private static void addNanoseconds(Type type, String name, Map<String, Boolean> found) {
        if (type.getLogicalTypeAnnotation() instanceof TimestampLogicalTypeAnnotation time
                && time.getUnit() == LogicalTypeAnnotation.TimeUnit.NANOS) {
            found.put(name, time.isAdjustedToUTC());
        } else if (!type.isPrimitive()) {
            boolean wraps = type.getLogicalTypeAnnotation() instanceof LogicalTypeAnnotation.ListLogicalTypeAnnotation
                    || (type.isRepetition(Type.Repetition.REPEATED)
                            && type.asGroupType().getFieldCount() == 1);
            for (Type inner : type.asGroupType().getFields()) {
                addNanoseconds(inner, wraps ? name : name + SEPARATOR + inner.getName(), found);
            }
        }
    }

    /** The Parquet library of Spark 3.5 does not know that type, and takes the file for a damaged one. */
    private static void refuseHalfFloats(HadoopInputFile input) {
        List<SchemaElement> schema;
        try (SeekableInputStream in = input.newStream()) {
            long end = input.getLength() - 2 * Integer.BYTES;
            in.seek(end);
            in.seek(end - BytesUtils.readIntLittleEndian(in));
            schema = Util.readFileMetaData(in, true).getSchema();
        } catch (IOException | RuntimeException damaged) {
            return;
        }
        for (SchemaElement column : schema) {
            if (column.getType_length() == Short.BYTES && column.isSetLogicalType() && !column.isSetConverted_type()) {
                throw InvalidInputException.of("Invalid type of column " + column.getName() + " in " + input.getPath()
                        + ": 16-bit floats (expected float32 or float64, because Spark cannot read float16)");
            }
        }
    }

    private static Dataset<Row> read(SparkSession session, Group group, ReaderOptions options, Set<Quirk> quirks) {
        Map<String, Boolean> nanoseconds = group.footer().nanoseconds();
        if (!nanoseconds.isEmpty()) {
            session.conf()
                    .set("spark.sql.legacy.parquet.nanosAsLong", "true"); // there is no option of the reader for it
        }
        Map<String, String> merging = group.differ() ? Map.of("mergeSchema", "true") : Map.of();
        Dataset<Row> rows = group.files()
                .load(session.read().format("parquet").options(merging).options(options.forSpark()));
        boolean isRaw = quirks.contains(Quirk.RAW_NESTED_VALUES);
        for (StructField field : rows.schema().fields()) {
            if (!isRaw || !(field.dataType() instanceof StructType || field.dataType() instanceof ArrayType)) {
                Column value = quoted(field.name());
                Column times = withTimes(value, field.dataType(), field.name(), nanoseconds);
                rows = times.equals(value) ? rows : rows.withColumn(field.name(), times);
            }
        }
        return rows;
    }

    /** Turns the nanoseconds in a value into times, at any depth. */
    private static Column withTimes(Column value, DataType type, String name, Map<String, Boolean> nanoseconds) {
        if (nanoseconds.keySet().stream().noneMatch(each -> each.equals(name) || each.startsWith(name + SEPARATOR))) {
            return value;
        }
        if (type instanceof ArrayType array) {
            return functions.transform(
                    value, (Column element) -> withTimes(element, array.elementType(), name, nanoseconds));
        }
        if (type instanceof StructType struct) {
            return functions.when(
                    value.isNotNull(),
                    functions.struct(Stream.of(struct.fields())
                            .map(field -> withTimes(
                                            value.getField(field.name()),
                                            field.dataType(),
                                            name + SEPARATOR + field.name(),
                                            nanoseconds)
                                    .as(field.name()))
                            .toArray(Column[]::new)));
        }
        if (!(type instanceof IntegralType)) {
            return value;
        }
        Column micros = functions.call_function("div", value, functions.lit(1000));
        return Boolean.TRUE.equals(nanoseconds.get(name))
                ? functions.timestamp_micros(micros)
                : expr("timestamp_ntz'1970-01-01 00:00:00'")
                        .plus(expr("interval 1 microsecond").multiply(micros));
    }

    /** Gives each column a type that holds its values in all files. */
    private static RawTable united(ReadRequest request, List<Group> groups) {
        ReaderOptions options = request.options();
        Set<Quirk> quirks = request.quirks();
        Map<String, List<Dataset<Row>>> columns = new LinkedHashMap<>();
        for (Group group : groups) {
            Dataset<Row> part = read(request.session(), group, options, quirks);
            for (String name : part.columns()) {
                columns.computeIfAbsent(name, first -> new ArrayList<>()).add(CommonType.values(part, quoted(name)));
            }
        }
        CommonType common = new CommonType(request.path(), quirks);
        Map<String, DataType> united = new LinkedHashMap<>();
        columns.forEach((name, files) -> united.put(name, common.of(name, files)));
        return RawTable.of(
                session -> groups.stream()
                        .map(group -> cast(read(session, group, options, quirks), united))
                        .reduce(Dataset::union)
                        .orElseThrow(),
                common.hasMadeTexts() ? RawTable.Typing.LOOSE : RawTable.Typing.TYPED,
                common.notes());
    }

    private static Dataset<Row> cast(Dataset<Row> part, Map<String, DataType> types) {
        Set<String> present = Set.of(part.columns());
        return part.select(types.entrySet().stream()
                .map(column -> (present.contains(column.getKey())
                                ? CommonType.cast(
                                        quoted(column.getKey()),
                                        part.schema().apply(column.getKey()).dataType(),
                                        column.getValue())
                                : lit(null).cast(column.getValue()))
                        .as(column.getKey()))
                .toArray(Column[]::new));
    }
}
