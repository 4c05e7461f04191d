package org.quorumsgd.table;

import static org.apache.spark.sql.functions.col;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.functions;
import org.quorumsgd.run.Part;

/**
 * The categories that are frequent enough to be learnt. They depend on neither the order of the rows nor their partitions.
 *
 * @param large the frequent categories of the feature columns that have more texts than the scan holds
 */
record Vocabularies(TableScan scan, Map<Integer, SortedMap<String, Long>> large) {
    /** Only the most frequent so many categories of a column get an index. */
    static final int MOST_CATEGORIES = 1 << 22;

    /** Adds up the {@link TextCounts} of all large columns in one query. */
    static Vocabularies of(TableScan scan, Dataset<Row> texts) {
        Map<Integer, SortedMap<String, Long>> large = new HashMap<>();
        texts.groupBy("feature", "text")
                .agg(functions.sum("rows").as("rows"))
                .filter(col("rows").geq(fewestRows(scan)))
                .withColumn(
                        "rank",
                        functions
                                .row_number()
                                .over(Window.partitionBy("feature")
                                        .orderBy(col("rows").desc(), col("text"))))
                .filter(col("rank").leq(MOST_CATEGORIES))
                .drop("rank")
                .collectAsList()
                .forEach(row -> large.computeIfAbsent(row.getInt(0), feature -> new TreeMap<>())
                        .put(row.getString(1), row.getLong(2)));
        return new Vocabularies(scan, large);
    }

    /** Returns the number of training rows of each frequent category of a feature column. */
    SortedMap<String, Long> frequent(int feature) {
        ColumnScan column = scan.column(feature);
        if (!column.isComplete()) {
            return large.getOrDefault(feature, Collections.emptySortedMap());
        }
        SortedMap<String, Long> counts = column.counts();
        counts.values().removeIf(count -> count < fewestRows(scan));
        return counts;
    }

    /** A category needs 2 training rows in a table of up to 100,000, and one more for each further factor of 10. */
    private static long fewestRows(TableScan scan) {
        return Math.max(2, Long.toString(scan.count(Part.TRAINING) - 1).length() - 3);
    }
}
