package org.quorumsgd.table;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.storage.StorageLevel;
import org.quorumsgd.compat.SparkLine;
import org.quorumsgd.reading.TaskErrors;
import org.quorumsgd.task.LabelRange;

/**
 * Reads a table once, for its statistics and the vocabularies of all its columns. Each partition yields the texts that it had no room to
 * count, in blocks, and then its {@link TableScan}. These stay on the executors until it is known which columns must be counted by a shuffle.
 *
 * @param countsClasses whether the label's values are counted
 * @param range the labels that are valid
 */
record StatisticsPass(SelectedColumns columns, boolean countsClasses, LabelRange range, RowHash hash, RowSplit split)
        implements Serializable {
    private static final int BLOCK_BYTES = 1 << 20;

    record Result(TableScan scan, Vocabularies vocabularies) {}

    Result over(Dataset<Row> selected) {
        return TaskErrors.unwrapped(() -> {
            JavaRDD<Serializable> found = selected.queryExecution()
                    .toRdd()
                    .toJavaRDD()
                    .mapPartitions(Partition::new)
                    .persist(StorageLevel.MEMORY_AND_DISK());
            try {
                TableScan scan = found.treeAggregate(
                        new TableScan(columns),
                        (sum, each) -> each instanceof TableScan part ? sum.plus(part) : sum,
                        TableScan::plus);
                return new Result(scan, vocabularies(selected.sparkSession(), found, scan));
            } finally {
                // A local context that stops during the removal prints a stack trace.
                found.unpersist(found.context().isLocal());
            }
        });
    }

    private Vocabularies vocabularies(SparkSession session, JavaRDD<Serializable> found, TableScan scan) {
        int[] large = IntStream.range(0, columns.features().size())
                .filter(feature -> columns.binned() && !scan.column(feature).isComplete())
                .toArray();
        if (large.length == 0) {
            return new Vocabularies(scan, Map.of());
        }
        return Vocabularies.of(
                scan,
                SparkLine.table(
                        session,
                        found.flatMap(each -> texts(each, large).iterator()).rdd(),
                        TextCounts.SCHEMA));
    }

    private static List<InternalRow> texts(Serializable found, int[] features) {
        if (found instanceof TextCounts uncounted) {
            return uncounted.rows();
        }
        List<InternalRow> rows = new ArrayList<>();
        for (int feature : features) {
            ((TableScan) found)
                    .column(feature)
                    .forEachText((text, count) -> rows.add(TextCounts.row(feature, text, count)));
        }
        return rows;
    }

    private final class Partition implements Iterator<Serializable> {
        private final TableScan scan = new TableScan(columns);
        private final Iterator<InternalRow> rows;
        private boolean ended;

        Partition(Iterator<InternalRow> rows) {
            this.rows = rows;
        }

        @Override
        public boolean hasNext() {
            return !ended;
        }

        @Override
        public Serializable next() {
            TextCounts uncounted = new TextCounts();
            while (uncounted.bytes() < BLOCK_BYTES && rows.hasNext()) {
                scan.add(rows.next(), StatisticsPass.this, uncounted);
            }
            ended = uncounted.bytes() == 0;
            return ended ? scan : uncounted;
        }
    }
}
