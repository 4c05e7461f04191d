package org.quorumsgd.gate;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.reading.TableReading;

/** Computes a {@link TableProfile} in one scan. */
final class ProfilePass {
    private ProfilePass() {}

    /** Returns the time, or null where it is blank or far ahead of nearly all rows, as a placeholder in 2099 is. This takes a scan of its own. */
    static Column plausibleTime(Dataset<Row> table, Column time) {
        double[] bulk = table.select(time.as("time")).stat().approxQuantile("time", new double[] {0.01, 0.99}, 1e-4);
        // Spark ranks NaN above all numbers.
        return functions.when(
                time.leq(bulk.length == 0 ? Double.MAX_VALUE : bulk[1] + 0.1 * (bulk[1] - bulk[0])), time);
    }

    /** @param names the columns to describe, which the table need not have */
    static TableProfile of(Dataset<Row> table, Column time, List<String> names) {
        Set<String> present = Set.of(table.columns());
        Column[] aggregates = names.stream()
                .map(name -> present.contains(name) ? statistics(table.schema().apply(name)) : functions.lit(null))
                .toArray(Column[]::new);
        Row found = table.agg(
                        functions.struct(functions.count("*"), functions.min(time), functions.max(time)), aggregates)
                .head();
        Row whole = found.getStruct(0);
        List<ColumnProfile> columns = new ArrayList<>();
        for (String name : names) {
            Row own = found.getStruct(1 + columns.size());
            columns.add(
                    own == null || own.getLong(0) == 0
                            ? ColumnProfile.absent(name)
                            : new ColumnProfile(
                                    name,
                                    (float) (1 - (double) own.getLong(0) / whole.getLong(0)),
                                    own.getBoolean(1),
                                    (float) number(own, 2),
                                    (float) number(own, 3)));
        }
        return new TableProfile(whole.getLong(0), number(whole, 1), number(whole, 2), columns);
    }

    /** Returns a column with null in place of empty texts, lists and maps, and of numbers that are not finite. */
    static Column value(StructField field) {
        Column column = TableReading.quoted(field.name());
        if (isNumber(field)) {
            return functions.when(functions.abs(column.cast("double")).lt(Double.POSITIVE_INFINITY), column);
        }
        if (field.dataType() instanceof ArrayType || field.dataType() instanceof MapType) {
            return functions.when(functions.size(column).gt(0), column);
        }
        return field.dataType() instanceof StringType ? functions.when(column.notEqual(""), column) : column;
    }

    private static Column statistics(StructField field) {
        Column value = value(field);
        Column hash = functions.when(
                value.isNotNull(),
                functions.xxhash64(
                        field.dataType().catalogString().contains("map<") ? functions.to_json(value) : value));
        Column number = (isNumber(field) ? value : functions.lit(null)).cast("double");
        return functions.struct(
                functions.count(value),
                functions.min(hash).notEqual(functions.max(hash)),
                functions.avg(number),
                functions.stddev_pop(number));
    }

    private static boolean isNumber(StructField field) {
        return field.dataType() instanceof NumericType || field.dataType() instanceof BooleanType;
    }

    private static double number(Row row, int index) {
        return row.isNullAt(index) ? Double.NaN : row.getDouble(index);
    }
}
