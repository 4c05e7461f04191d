package org.quorumsgd.data.reading;

import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.udf;
import static org.apache.spark.sql.functions.when;
import static org.quorumsgd.data.reading.TableReading.quoted;

import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF2;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.text.CsvDialect;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.data.text.RowNames;
import org.quorumsgd.data.text.TableLayout;

/**
 * What the first and last lines of a CSV file show, and how Spark reads files of that kind as text.
 *
 * @param hasShortHeader whether the rows have one value more than the layout has names
 */
record CsvFile(String name, CsvDialect dialect, TableLayout layout, boolean hasShortHeader) implements Serializable {
    static final String MALFORMED = "Invalid row of ";

    private static final String CORRUPT = "_quorum_corrupt_row";

    /** Rows are compared with a skipped row in at most this many columns, which keeps the generated code small. */
    private static final int COMPARED_COLUMNS = 16;

    /**
     * Reads files that have this dialect and these names.
     *
     * @param skipped the rows of all of these files that are not data
     * @param dropsEmptyRows whether rows without any value are layout, too
     */
    Dataset<Row> read(
            SparkSession session,
            SourceFiles files,
            ReaderOptions given,
            Collection<List<String>> skipped,
            boolean dropsEmptyRows) {
        Map<String, String> options = given.forSpark();
        options.putIfAbsent("ignoreLeadingWhiteSpace", "true");
        options.putIfAbsent("ignoreTrailingWhiteSpace", "true");
        options.putAll(dialect.options());
        options.putAll(Map.of(
                "header",
                String.valueOf(layout.header() && skipped.isEmpty()),
                "mode",
                "PERMISSIVE",
                "columnNameOfCorruptRecord",
                CORRUPT,
                "columnPruning",
                "false"));
        // The user's spelling of missing is applied with the types, so that the raw rows keep it.
        options.computeIfPresent(ReaderOptions.NULL_VALUE, (option, value) -> value.isEmpty() ? "" : "\uFFFF");
        if (!dialect.encoding().startsWith("UTF-")) {
            session.conf().set("spark.sql.legacy.javaCharsets", "true"); // Spark 4 knows few encodings without it
        }
        StructType schema = new StructType(Stream.of(layout.names(), List.of(CORRUPT), files.partitions())
                .flatMap(List::stream)
                .distinct()
                .map(column -> DataTypes.createStructField(column, DataTypes.StringType, true))
                .toArray(StructField[]::new));
        Column isLayout = dropsEmptyRows ? isEmpty() : isEmptyLine();
        for (List<String> row : skipped) {
            isLayout = isLayout.or(isRow(row));
        }
        Column keeps =
                when(isLayout, false).when(quoted(CORRUPT).isNull(), true).otherwise(malformed(given, files.path()));
        return files.load(session.read().format("csv").schema(schema).options(options))
                .filter(keeps)
                .drop(CORRUPT);
    }

    private Column isEmpty() {
        return coalesce(layout.names().stream().map(TableReading::quoted).toArray(Column[]::new))
                .isNull();
    }

    private Column isEmptyLine() {
        return quoted(CORRUPT).isNotNull().and(quoted(CORRUPT).rlike("^\\s*$"));
    }

    private Column isRow(List<String> row) {
        int first = (int) row.stream().takeWhile(String::isEmpty).count();
        Column same = lit(first < layout.names().size());
        for (int i = first; i < Math.min(layout.names().size(), first + COMPARED_COLUMNS); i++) {
            Column value = coalesce(quoted(layout.names().get(i)), lit(""));
            String text = i < row.size() ? row.get(i) : "";
            // A byte order mark can be left before the first value, and then its quotes are left too.
            same = same.and(i == 0 ? value.isin(text, "\uFEFF" + text, "\uFEFF\"" + text + "\"") : value.equalTo(text));
        }
        return same;
    }

    /** Returns whether a row with too many or too few values is kept; by default it ends the job. */
    private Column malformed(ReaderOptions options, String path) {
        String mode = options.get("mode").orElse("FAILFAST").toUpperCase(Locale.ROOT);
        String encoding = dialect.encoding();
        int width = layout.names().size();
        String advice = hasShortHeader
                ? "the header is one name short of the rows, so add the name, or \"" + RowNames.OPTION
                        + "=true\" to data.options if each row begins with its own name"
                : "\"mode=DROPMALFORMED\" in data.options leaves such rows out";
        UDF2<String, @Nullable String, Boolean> keeps = (line, unused) -> {
            if (mode.equals("PERMISSIVE") || mode.equals("DROPMALFORMED")) {
                return mode.equals("PERMISSIVE");
            }
            throw InvalidInputException.of(MALFORMED + path + ": " + RowPlace.of(String.valueOf(line), path, encoding)
                    + " (expected " + width + " values, one for each column; " + advice + ")");
        };
        // Spark neither merges later filters with a nondeterministic one nor moves them below it. Their parsers would
        // otherwise get the header.
        // It rejects a query that refers to the corrupt row alone.
        return udf(keeps, DataTypes.BooleanType)
                .asNondeterministic()
                .apply(quoted(CORRUPT), quoted(layout.names().get(0)));
    }
}
