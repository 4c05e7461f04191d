package org.quorumsgd.reading;

import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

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

    /** Returns the rows with the columns of the reading converted. */
    public Dataset<Row> typed() {
        return reading.applyExactly(raw);
    }
}
