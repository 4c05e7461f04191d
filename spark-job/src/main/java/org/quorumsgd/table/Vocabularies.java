package org.quorumsgd.table;

import static org.apache.spark.sql.functions.col;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.functions;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Part;

/**
 * The categories that are frequent enough to be learnt. They depend on neither the order of the rows nor their partitions.
 *
 * @param large the frequent categories of the feature columns that have more texts than the scan holds
 * @param codes the rows of each frequent key of the numbers that are codes
 */
record Vocabularies(TableScan scan, Map<Integer, SortedMap<String, Long>> large, Map<Slot, LongSums> codes) {
    /** Only the most frequent so many categories of a column get an index. */
    static final int MOST_CATEGORIES = 1 << 22;

    /** Adds up the {@link TextCounts} of all large columns in one query. */
    static Map<Integer, SortedMap<String, Long>> ofTexts(TableScan scan, Dataset<Row> texts) {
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
        return large;
    }

    /** Returns the number of training rows of each category that has at least {@link #fewestRowsOfAnId}, as far as they were counted. */
    SortedMap<String, Long> counts(Slot slot) {
        return counts(slot, codes.get(slot));
    }

    /** @param keys the rows of a code's keys; null for a column of text */
    SortedMap<String, Long> counts(Slot slot, @Nullable LongSums keys) {
        SortedMap<String, Long> counts = new TreeMap<>();

        ColumnScan column = scan.column(slot.feature());
        if (keys != null) {
            IntStream.range(0, keys.size())
                    .forEach(entry -> counts.put(Long.toString(keys.key(entry)), keys.sum(entry, 0)));
        } else {
            counts.putAll(
                    column.isComplete()
                            ? column.counts()
                            : large.getOrDefault(slot.feature(), Collections.emptySortedMap()));
        }
        long fewest = fewestRowsOfAnId(scan);
        counts.values().removeIf(count -> count < fewest);
        return counts;
    }

    /** Target encoding learns even from one row, which is worth its room in a table that is small enough to count all texts. */
    static long fewestRowsOfAnId(TableScan scan) {
        return scan.count(Part.TRAINING) <= TableScan.MOST_COUNTED ? 1 : fewestRows(scan);
    }

    /** A category needs 2 training rows in a table of up to 100,000, and one more for each further factor of 10. */
    static long fewestRows(TableScan scan) {
        return Math.max(2, Long.toString(scan.count(Part.TRAINING) - 1).length() - 3);
    }
}
