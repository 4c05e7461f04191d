package org.quorumsgd.data.reading;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;

/**
 * The rows of a source together with the way to read them.
 *
 * @param raw the rows as they came; all columns of a CSV file are text
 * @param notes what the user should know about the reading, one line each
 * @param omitsNulls whether a column without values may be absent, as in JSON
 */
public record OpenedTable(Dataset<Row> raw, TableReading reading, List<String> notes, boolean omitsNulls) {
    public OpenedTable(Dataset<Row> raw, TableReading reading, List<String> notes) {
        this(raw, reading, notes, false);
    }

    /**
     * Adds the features that the source may have omitted because they have no value, each with a note. If most features are
     * absent, this is probably another table, and nothing is added.
     */
    public OpenedTable withOmitted(List<String> features) {
        List<String> absent = features.stream()
                .filter(name -> TableReading.find(raw.schema(), name).isEmpty())
                .toList();
        long strange = absent.stream()
                .filter(name -> Stream.of(raw.columns()).noneMatch(outer -> name.startsWith(outer + ".")))
                .count();
        if (!omitsNulls || 2 * strange > features.size()) {
            return this;
        }
        Dataset<Row> rows = raw;
        List<String> all = new ArrayList<>(notes);
        for (ColumnReading column : reading.columns()) {
            if (absent.contains(column.name())) {
                rows = rows.withColumn(column.name(), functions.lit(null).cast("string"));
                all.add("No row has the field " + column.name() + ", so all of its values are missing");
            }
        }
        return new OpenedTable(rows, reading, all, true);
    }

    /** Returns an expression over {@link #raw} for a column in the type that it had in training. */
    public Column column(String name) {
        return reading.exactColumn(raw.schema(), name);
    }

    /** Returns an expression over {@link #raw} for whether a column's value cannot be converted to its training type. */
    public Column isUnreadable(String name) {
        return reading.columns().stream()
                .filter(column -> column.name().equals(name) && column.type() != ColumnType.TEXT)
                .findFirst()
                .flatMap(column -> TableReading.find(raw.schema(), name)
                        .filter(field -> SparkColumn.typeOf(field.dataType()) != column.type())
                        .map(field -> new SparkColumn(column)
                                .isUnreadable(
                                        TableReading.quoted(field.name()).cast("string"), ZoneId.of(reading.zone()))))
                .orElse(functions.lit(false));
    }

    /** Returns the rows with the columns of the reading converted. */
    public Dataset<Row> typed() {
        return reading.applyExactly(raw);
    }
}
