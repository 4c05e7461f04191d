package org.quorumsgd.reading;

import static org.apache.spark.sql.functions.col;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.ComposedText;

/** Opens tables by Spark, which knows their formats. What has been found out of a file without types holds until the next reader. */
public final class TableOpener {
    private final Configuration configuration;
    private final Map<String, Opening> openings = new ConcurrentHashMap<>();

    /** A way to open a table, in any session. */
    interface Opening {
        Dataset<Row> in(SparkSession session);
    }

    public TableOpener(Configuration configuration) {
        this.configuration = configuration;
    }

    /** The table that {@code data.table} or {@code data.path} names. */
    public Dataset<Row> open(SparkSession session) {
        Optional<String> table = configuration.value(Keys.DATA_TABLE);
        return table.isPresent()
                ? byName(session, Keys.DATA_TABLE.name(), table.get())
                : files(
                        session,
                        Keys.DATA_PATH.name(),
                        configuration.value(Keys.DATA_PATH).orElseThrow());
    }

    /** The table of {@code data.test-path}, if there is one. */
    public Optional<Dataset<Row>> openTest(SparkSession session) {
        return configuration
                .value(Keys.DATA_TEST_PATH)
                .map(test -> configuration.value(Keys.DATA_TABLE).isPresent()
                        ? byName(session, Keys.DATA_TEST_PATH.name(), test)
                        : files(session, Keys.DATA_TEST_PATH.name(), test));
    }

    private static Dataset<Row> byName(SparkSession session, String key, String table) {
        boolean query = table.strip().contains(" ");
        try {
            return composed(query ? session.sql(table) : session.table(table));
        } catch (Exception e) { // Spark's own are checked ones that its methods do not declare
            throw unreadable(key, table, query ? "a query that Spark SQL takes" : "a table of Spark's catalog", e);
        }
    }

    private Dataset<Row> files(SparkSession session, String key, String path) {
        String format = format(configuration, path);
        if (path.toLowerCase(Locale.ROOT).matches(".*\\.(xls|xlsx|xlsm|ods)")
                && configuration.value(Keys.DATA_READER).isEmpty()) {
            throw InvalidInputException.of("Invalid " + key + ": " + path
                    + " (expected a table that Spark reads; save the sheet as CSV in UTF-8)");
        }
        try {
            return openings.computeIfAbsent(
                            path, unknown -> opening(session, path, format, options(configuration, format)))
                    .in(session);
        } catch (InvalidInputException e) {
            throw e;
        } catch (Exception e) { // as above
            throw unreadable(key, path, "a table that Spark reads as " + format, e);
        }
    }

    /** {@code data.options}, which belong to the format of {@code data.path}; none for another format. */
    public static Map<String, String> options(Configuration configuration, String format) {
        Map<String, String> options = new LinkedHashMap<>();
        if (configuration
                .value(Keys.DATA_PATH)
                .map(path -> format(configuration, path))
                .equals(Optional.of(format))) {
            for (String option : configuration.value(Keys.DATA_OPTIONS)) {
                int equals = option.indexOf('=');
                options.put(option.substring(0, equals), option.substring(equals + 1));
            }
        }
        return options;
    }

    /**
     * Reads files, text of them as people save it.
     *
     * @param format as {@code spark.read} takes it
     * @param options of {@code spark.read}, which go before what would be guessed
     */
    public static Dataset<Row> read(SparkSession session, String path, String format, Map<String, String> options) {
        return opening(session, path, format, options).in(session);
    }

    private static Opening opening(SparkSession session, String path, String format, Map<String, String> options) {
        Opening opening = switch (format) {
            case DelimitedText.FORMAT -> DelimitedText.opening(session, path, options);
            case "json" -> json(session, path, options);
            default -> any -> any.read().format(format).options(options).load(path);
        };
        return any -> composed(opening.in(any));
    }

    /** The same with {@link ComposedText} as names of columns. */
    private static Dataset<Row> composed(Dataset<Row> table) {
        String[] names = table.columns();
        String[] composed = Arrays.stream(names).map(ComposedText::of).toArray(String[]::new);
        return Arrays.equals(names, composed) ? table : table.toDF(composed);
    }

    /** A line a row, or one array of them over many lines. */
    private static Opening json(SparkSession session, String path, Map<String, String> given) {
        Dataset<String> lines = session.read().textFile(path);
        boolean isArray = lines.filter(col("value").rlike("\\S")).takeAsList(1).stream()
                .anyMatch(line -> line.strip().startsWith("["));
        Map<String, String> options = new LinkedHashMap<>(Map.of("mode", "FAILFAST", "multiLine", "" + isArray));
        options.putAll(given);
        TypedText typed = TypedText.of(
                session.read().options(options).json(path).schema(),
                types -> session.read().schema(types).options(options).json(path),
                false);
        return any ->
                typed.read(types -> any.read().schema(types).options(options).json(path));
    }

    /** Whether the table is of text, in which numbers are only guessed. */
    public boolean isText() {
        return configuration.value(Keys.DATA_TABLE).isEmpty()
                && configuration
                        .value(Keys.DATA_PATH)
                        .map(path -> format(configuration, path))
                        .equals(Optional.of(DelimitedText.FORMAT));
    }

    private static String format(Configuration configuration, String path) {
        return configuration
                .value(Keys.DATA_READER)
                .or(() -> formatByName(path))
                .or(() -> path.matches("(?i).*\\.data?") ? Optional.of(DelimitedText.FORMAT) : Optional.empty())
                .orElse("parquet"); // what Spark writes by default, often into a directory without an ending
    }

    /** The format that a file's ending tells, as people name files. */
    public static Optional<String> formatByName(String path) {
        String name = path.toLowerCase(Locale.ROOT).replaceAll("/+$", "").replaceAll("\\.(gz|bz2|zst|snappy|lz4)$", "");
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "csv", "tsv", "txt", "text" -> Optional.of(DelimitedText.FORMAT);
            case "json", "jsonl", "ndjson" -> Optional.of("json");
            case "parquet" -> Optional.of("parquet");
            case "orc" -> Optional.of("orc");
            case "avro" -> Optional.of("avro");
            default -> Optional.empty();
        };
    }

    /** In one line what is wrong with a table, by the first words of Spark's own reason. */
    public static InvalidInputException unreadable(String key, String value, String expected, Exception e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = cause instanceof AnalysisException analysis
                ? analysis.getSimpleMessage()
                : String.valueOf(cause.getMessage());
        String first = message.lines().findFirst().orElse(cause.getClass().getSimpleName());
        return InvalidInputException.of(
                "Invalid " + key + ": " + value + " (expected " + expected + "; " + first + ")");
    }
}
