package org.quorumsgd.reading;

import java.time.ZoneId;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;

/**
 * The rows of a source together with the way to read them.
 *
 * @param raw the rows as they came; all columns of a CSV file are text
 * @param notes what the user should know about the reading, one line each
 */
public record OpenedTable(Dataset<Row> raw, TableReading reading, List<String> notes) {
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
                        .filter(field -> ColumnType.of(field.dataType()) != column.type())
                        .map(field -> column.isUnreadable(
                                TableReading.quoted(field.name()).cast("string"), ZoneId.of(reading.zone()))))
                .orElse(functions.lit(false));
    }

    /** Returns the rows with the columns of the reading converted. */
    public Dataset<Row> typed() {
        return reading.applyExactly(raw);
    }
}
