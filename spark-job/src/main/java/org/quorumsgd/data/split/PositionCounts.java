package org.quorumsgd.data.split;

import static org.apache.spark.sql.functions.col;

import java.util.Comparator;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.Boundaries;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.run.SplitRule;

/**
 * Counts the rows of each time or entity in a table. Beyond 100,000 of them, a priority sample stands in (Duffield, Lund and Thorup 2007), which
 * does not depend on the order of the rows either.
 */
final class PositionCounts {
    private static final int MOST = 100_000;

    private PositionCounts() {}

    /**
     * Counts the rows in one job.
     *
     * @throws InvalidInputException if a row has no position
     */
    static Boundaries of(Dataset<Row> table, SplitRule rule) {
        Column draw = Positions.uniform(functions.xxhash64(col("position"))).plus(0x1p-53);
        Column priority = functions
                .when(col("position").isNull(), Double.MAX_VALUE)
                .otherwise(col("count").divide(draw));
        List<Row> found = TaskErrors.unwrapped(
                () -> table.groupBy(Positions.of(table.schema(), rule).as("position"))
                        .count()
                        .withColumn("priority", priority)
                        .orderBy(col("priority").desc(), col("position"))
                        .takeAsList(MOST + 1));
        if (!found.isEmpty() && found.get(0).isNullAt(0)) {
            throw Boundaries.missing(rule, found.get(0).getLong(1));
        }
        double threshold = found.size() > MOST ? found.get(MOST).getDouble(2) : 0;
        List<Row> sample = found.stream()
                .limit(MOST)
                .sorted(Comparator.comparingDouble(row -> row.getDouble(0)))
                .toList();
        return new Boundaries(
                sample.stream().map(row -> row.getDouble(0)).toList(),
                sample.stream().map(row -> Math.max(row.getLong(1), threshold)).toList());
    }
}
