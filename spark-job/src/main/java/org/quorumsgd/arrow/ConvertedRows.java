package org.quorumsgd.arrow;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;

/**
 * New rows with the model's columns in their training types, beside copies of all columns as they came.
 *
 * @param asWritten the copies in the order of the columns, by their names
 */
public record ConvertedRows(Dataset<Row> table, Map<String, Column> asWritten) {
    private static final String COPY = "_quorum_kept_";

    /** @param convert replaces the model's columns and leaves the others */
    public static ConvertedRows of(Dataset<Row> raw, UnaryOperator<Dataset<Row>> convert) {
        List<Column> columns = new ArrayList<>(List.of(functions.col("*")));
        Map<String, Column> asWritten = new LinkedHashMap<>();
        for (String name : raw.columns()) {
            String copy = COPY + asWritten.size();
            columns.add(ArrowColumns.named(name).as(copy));
            asWritten.put(name, functions.col(copy).as(name));
        }
        return new ConvertedRows(convert.apply(raw.select(columns.toArray(Column[]::new))), asWritten);
    }
}
