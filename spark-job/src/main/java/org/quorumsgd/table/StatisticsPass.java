package org.quorumsgd.table;

import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.storage.StorageLevel;
import org.quorumsgd.compat.SparkLine;
import org.quorumsgd.reading.TaskErrors;
import org.quorumsgd.run.Part;
import org.quorumsgd.task.LabelRange;
import org.quorumsgd.task.Link;
import scala.Tuple2;

/**
 * Reads a table once, for its statistics and the vocabularies of all its columns. Each partition yields the texts that it had no room to
 * count and its whole numbers, in blocks, and then its {@link TableScan}. These stay on the executors until it is known which columns must be counted by a shuffle.
 *
 * @param link {@code SOFTMAX} if the label's values are classes, which are counted
 * @param range the labels that are valid
 */
record StatisticsPass(SelectedColumns columns, Link link, LabelRange range, RowHash hash, RowSplit split)
        implements Serializable {
    private static final int BLOCK_BYTES = 1 << 20;

    record Result(TableScan scan, Vocabularies vocabularies, LabelTargets targets, CodeDetection detection) {}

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
                SampleColumns sample = scan.sample().byColumn(columns, scan);
                LabelTargets targets = LabelTargets.of(link, columns, scan, sample);
                CodeDetection detection = new CodeDetection(
                        columns, sample, targets.sampled(columns, scan, sample), scan.count(Part.TRAINING));
                Vocabularies vocabularies = new Vocabularies(
                        scan,
                        largeTexts(selected.sparkSession(), found, scan),
                        codes(found, columns.derives() ? detection.codes() : List.of(), scan));
                return new Result(scan, vocabularies, targets, detection);
            } finally {
                // A local context that stops during the removal prints a stack trace.
                found.unpersist(found.context().isLocal());
            }
        });
    }

    private static Map<Slot, LongSums> codes(JavaRDD<Serializable> found, List<Slot> slots, TableScan scan) {
        Map<Slot, LongSums> codes = new LinkedHashMap<>();
        if (!slots.isEmpty()) {
            JavaPairRDD<Long, LongSums> counts = found.filter(each -> each instanceof NumberCounts)
                    .flatMapToPair(each -> slots.stream()
                            .map(slot -> new Tuple2<>(slot.id(), ((NumberCounts) each).of(slot)))
                            .iterator());
            Map<Long, Integer> most =
                    slots.stream().collect(Collectors.toMap(Slot::id, slot -> Vocabularies.MOST_CATEGORIES));
            Map<Long, LongSums> kept = new FrequentSums(
                            scan.count(Part.TRAINING), 0, Vocabularies.fewestRowsOfAnId(scan), most)
                    .of(counts);
            slots.forEach(slot -> codes.put(slot, kept.getOrDefault(slot.id(), new LongSums(1))));
        }
        return codes;
    }

    private Map<Integer, SortedMap<String, Long>> largeTexts(
            SparkSession session, JavaRDD<Serializable> found, TableScan scan) {
        int[] large = IntStream.range(0, columns.features().size())
                .filter(feature -> columns.binned() && !scan.column(feature).isComplete())
                .toArray();
        if (large.length == 0) {
            return Map.of();
        }
        return Vocabularies.ofTexts(
                scan,
                SparkLine.table(
                        session,
                        found.filter(each -> !(each instanceof NumberCounts))
                                .flatMap(each -> texts(each, large).iterator())
                                .rdd(),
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
        private final Deque<Serializable> blocks = new ArrayDeque<>();
        private boolean ended;

        Partition(Iterator<InternalRow> rows) {
            this.rows = rows;
        }

        @Override
        public boolean hasNext() {
            return !ended || !blocks.isEmpty();
        }

        @Override
        public Serializable next() {
            if (blocks.isEmpty()) {
                TextCounts uncounted = new TextCounts();
                NumberCounts numbers = new NumberCounts(columns.features().size());
                while (uncounted.bytes() < BLOCK_BYTES && !numbers.isFull() && rows.hasNext()) {
                    scan.add(rows.next(), StatisticsPass.this, uncounted, numbers);
                }
                ended = !rows.hasNext();
                blocks.addAll(ended ? List.of(uncounted, numbers, scan) : List.of(uncounted, numbers));
            }
            return blocks.remove();
        }
    }
}
