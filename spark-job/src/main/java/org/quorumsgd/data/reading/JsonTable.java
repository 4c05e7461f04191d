package org.quorumsgd.data.reading;

import static org.apache.spark.sql.functions.col;

import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.api.java.UDF2;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.SavedText;
import org.quorumsgd.data.text.LongLines;
import org.quorumsgd.data.text.TextSample;
import org.quorumsgd.platform.io.HadoopFiles;

/** Opens JSON files that have one row per line, one array of rows, or the features of GeoJSON. */
final class JsonTable {
    private JsonTable() {}

    static RawTable open(ReadRequest request, SourceFiles files) {
        SparkSession session = request.session();
        if (request.quirks().contains(Quirk.COMPACT_NESTED_TEXTS)) {
            session.conf().set("spark.sql.json.enableExactStringParsing", "false"); // the reader has no option for it
        }
        boolean isArray =
                files.load(session.read().format("text")).filter(col("value").rlike("\\S")).takeAsList(1).stream()
                        .anyMatch(line -> line.getString(0).strip().startsWith("["));
        boolean isGeoJson = !isArray && JsonDocuments.areCollections(request, files);
        Map<String, String> options = request.options().forSpark();
        options.putIfAbsent("mode", "FAILFAST");
        options.putIfAbsent("multiLine", String.valueOf(isArray));
        boolean isStated = request.options().get("encoding").isPresent()
                || request.options().get("lineSep").isPresent();
        boolean hasLines = !Boolean.parseBoolean(options.get("multiLine"))
                && options.getOrDefault("lineSep", "\n").matches("[\r\n]+");
        List<String> encodings = isGeoJson
                ? List.of()
                : files.inspect(session, (hadoop, file) -> {
                    if (hasLines) {
                        LongLines.refuse(hadoop, file);
                    }
                    return TextSample.encodingOf(hadoop, file).name();
                });
        boolean isDecoded = !isStated && !request.basic() && !encodings.stream().allMatch("UTF-8"::equals);
        Function<SparkSession, Dataset<Row>> texts = any -> isGeoJson
                ? features(any, files, options)
                : isDecoded ? decoded(any, files, options) : texts(any, files, options);
        // In the new rows of an earlier model, only the fields that were trained as text stay as they are.
        boolean keepsTexts = request.quirks().contains(Quirk.RAW_NESTED_VALUES);
        boolean isPlain = request.basic() || (keepsTexts && !request.isScored()) || isStated;
        if (isGeoJson || isDecoded || !isPlain || hasLines) { // This also limits the depth.
            JsonShapes shapes = TaskErrors.unwrapped(() -> {
                var lines = texts.apply(session)
                        .select(col("value"), functions.input_file_name())
                        .javaRDD();
                return lines.treeAggregate(
                        new JsonShapes(),
                        (sum, row) -> sum.add(row.getString(0), row.getString(1)),
                        JsonShapes::plus,
                        MergeTree.depth(lines));
            });
            List<String> notes = new ArrayList<>();
            if (isDecoded && encodings.contains(TextSample.WINDOWS.name())) {
                notes.add(
                        "A file is not in UTF-8 and is read as windows-1252; the option encoding names another encoding");
            }
            boolean isOwn = isGeoJson || isDecoded;
            if (((isOwn || !isPlain) && shapes.decide("", request.trained(), keepsTexts, notes)) || isOwn) {
                return rewritten(request, files, texts, options, shapes, notes);
            }
            return asWritten(request, files, options, notes);
        }
        return asWritten(request, files, options, List.of());
    }

    private static Dataset<Row> texts(SparkSession session, SourceFiles files, Map<String, String> options) {
        return files.load(session.read().format("text").options(options).option("wholetext", options.get("multiLine")));
    }

    /** Spark reads text only as UTF-8, so one task decodes each whole file. */
    private static Dataset<Row> decoded(SparkSession session, SourceFiles files, Map<String, String> options) {
        HadoopFiles hadoop = files.hadoop();
        boolean isOneRow = Boolean.parseBoolean(options.get("multiLine"));
        UDF1<String, String[]> lines = name -> {
            Path file = new Path(URI.create(name));
            try (InputStream in = hadoop.decompressed(file)) {
                String text = SavedText.of(in.readAllBytes(), TextSample.encodingOf(hadoop, file));
                return isOneRow || text.stripLeading().startsWith("[")
                        ? new String[] {text}
                        : text.lines().toArray(String[]::new);
            }
        };
        Column texts = functions
                .udf(lines, DataTypes.createArrayType(DataTypes.StringType))
                .apply(functions.input_file_name());
        return files.load(session.read().format("binaryFile"))
                .withColumn("value", texts)
                .withColumn("value", functions.explode(col("value")));
    }

    private static Dataset<Row> features(SparkSession session, SourceFiles files, Map<String, String> options) {
        UDF2<String, String, String[]> split = JsonDocuments::features;
        return files.load(session.read().format("text").options(options).option("wholetext", true))
                .withColumn(
                        "value",
                        functions
                                .udf(split, DataTypes.createArrayType(DataTypes.StringType))
                                .apply(col("value"), functions.input_file_name()))
                .withColumn("value", functions.explode(col("value")));
    }

    private static RawTable rewritten(
            ReadRequest request,
            SourceFiles files,
            Function<SparkSession, Dataset<Row>> texts,
            Map<String, String> given,
            JsonShapes shapes,
            List<String> notes) {
        SparkSession session = request.session();
        Map<String, String> options = new TreeMap<>(given);
        options.put("multiLine", "false");
        boolean drops = "DROPMALFORMED".equalsIgnoreCase(options.get("mode"));
        UDF1<String, String[]> rewrite = text -> shapes.rewritten(text).toArray(String[]::new);
        Function<SparkSession, Dataset<Row>> lines = any -> texts.apply(any)
                .withColumn(
                        "value",
                        functions.explode(functions
                                .udf(rewrite, DataTypes.createArrayType(DataTypes.StringType))
                                .apply(col("value"))))
                .filter(drops ? functions.json_object_keys(col("value")).isNotNull() : functions.lit(true));
        StructType schema = TaskErrors.unwrapped(() -> session.read()
                .options(options)
                .json(lines.apply(session).select("value").as(Encoders.STRING()))
                .schema());
        requireRows(request, schema);
        options.replace("mode", drops ? "PERMISSIVE" : options.get("mode")); // from_json cannot drop rows
        Column[] columns = Stream.concat(
                        Stream.of(col("value.*")),
                        files.partitions().stream()
                                .filter(name -> TableReading.find(schema, name).isEmpty())
                                .map(TableReading::quoted))
                .toArray(Column[]::new);
        return table(
                any -> lines.apply(any)
                        .withColumn("value", functions.from_json(col("value"), schema, options))
                        .select(columns),
                notes);
    }

    private static RawTable table(Function<SparkSession, Dataset<Row>> rows, List<String> notes) {
        return new RawTable(rows, RawTable.Typing.LOOSE, Map.of(), "", true, notes, true, value -> "");
    }

    private static RawTable asWritten(
            ReadRequest request, SourceFiles files, Map<String, String> options, List<String> notes) {
        SparkSession session = request.session();
        StructType schema = TaskErrors.unwrapped(
                () -> files.load(session.read().format("json").options(options)).schema());
        requireRows(request, schema);
        return table(any -> files.load(any.read().format("json").schema(schema).options(options)), notes);
    }

    private static void requireRows(ReadRequest request, StructType schema) {
        if (schema.isEmpty()) {
            throw InvalidInputException.of("Invalid table " + request.path() + ": no row (expected JSON objects)");
        }
    }
}
