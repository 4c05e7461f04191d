package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.execution.datasources.DataSource;
import org.apache.spark.sql.execution.datasources.FileFormat;
import org.apache.spark.sql.execution.datasources.v2.FileDataSourceV2;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.SpreadsheetText;

/** What the formats of Spark's writers need. */
final class Formats {
    static final String CSV = "csv";

    private Formats() {}

    /** Returns the class that implements a format; empty if Spark's class path has none. */
    static Optional<Class<?>> source(SparkSession session, String format) {
        try {
            return Optional.of(
                    DataSource.lookupDataSource(format, session.sessionState().conf()));
        } catch (Exception e) { // Spark throws checked exceptions that it does not declare
            return Optional.empty();
        }
    }

    /** Whether a table of this format is nothing but the files in its directory. */
    static boolean isPlainFiles(SparkSession session, String format) {
        return format.equalsIgnoreCase("hive")
                || source(session, format)
                        .filter(type -> FileFormat.class.isAssignableFrom(type)
                                || FileDataSourceV2.class.isAssignableFrom(type))
                        .isPresent();
    }

    /** Returns the writer of {@link #writable} rows. CSV gets a header, the quoting of RFC 4180, and values with their spaces. */
    static DataFrameWriter<Row> writer(Dataset<Row> rows, String format) {
        DataFrameWriter<Row> writer = rows.write().format(format);
        return format.equalsIgnoreCase(CSV)
                ? writer.option("header", true)
                        .option("escape", "\"")
                        .option("ignoreLeadingWhiteSpace", false)
                        .option("ignoreTrailingWhiteSpace", false)
                : writer;
    }

    /**
     * CSV has no nested values, so they become JSON: probabilities are written as {@code [0.1,0.9]}. Its texts and names are no formulas.
     *
     * @param partitionColumns those whose values name directories
     */
    static Dataset<Row> writable(Dataset<Row> rows, String format, List<String> partitionColumns) {
        if (!format.equalsIgnoreCase(CSV)) {
            return rows;
        }
        UDF1<@Nullable String, @Nullable String> inert = text -> text == null ? null : SpreadsheetText.inert(text);
        List<Column> columns = new ArrayList<>();
        for (StructField field : rows.schema().fields()) {
            DataType type = field.dataType();
            Column column = Names.column(field.name());
            boolean nested = type instanceof ArrayType || type instanceof MapType || type instanceof StructType;
            if (nested) {
                column = functions.to_json(column);
            } else if (type instanceof StringType
                    && partitionColumns.stream().noneMatch(field.name()::equalsIgnoreCase)) {
                column = functions.udf(inert, type).apply(column);
            }
            columns.add(column.as(SpreadsheetText.inert(field.name())));
        }
        return rows.select(columns.toArray(Column[]::new));
    }
}
