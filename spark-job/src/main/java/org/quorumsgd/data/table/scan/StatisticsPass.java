package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.storage.StorageLevel;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.data.reading.MergeTree;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.data.table.select.RowHash;
import org.quorumsgd.data.table.select.RowSplit;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.task.LabelRange;
import org.quorumsgd.model.task.Link;
import org.quorumsgd.run.Part;

/**
 * Reads a table once, for its statistics and the vocabularies of all its columns. Each partition yields the texts that it had no room to
 * count and its whole numbers, in blocks, and then its {@link TableScan}. These stay on the executors until it is known which columns must be counted by a shuffle.
 *
 * @param link {@code SOFTMAX} if the label's values are classes, which are counted
 * @param range the labels that are valid
 * @param hashesTime whether the time column is no feature, and so missing from the hash of a row
 */
public record StatisticsPass(
        SelectedColumns columns,
        Link link,
        LabelRange range,
        RowHash hash,
        RowSplit split,
        boolean hashesTime,
        boolean keepsRareIds)
        implements Serializable {
    static final int BLOCK_BYTES = 1 << 20;

    public record Result(
            TableScan scan,
            Vocabularies vocabularies,
            LabelTargets targets,
            CodeDetection detection,
            DetailDetection.Detail detail) {}

    Result over(Dataset<Row> selected) {
        return TaskErrors.unwrapped(() -> {
            JavaRDD<Serializable> found = selected.queryExecution()
                    .toRdd()
                    .toJavaRDD()
                    .mapPartitions(Partition::new)
                    .persist(StorageLevel.MEMORY_AND_DISK());
            try {
                TableScan scan = found.treeAggregate(
                        new TableScan(columns, (text, column) -> {}),
                        (sum, each) -> each instanceof TableScan part ? sum.plus(part) : sum,
                        TableScan::plus,
                        MergeTree.depth(found));
                scan.keepRareIds(keepsRareIds);
                SampleColumns sample = scan.sample().byColumn(columns, scan);
                LabelTargets targets = LabelTargets.of(link, columns, scan, sample);
                CodeDetection detection = new CodeDetection(
                        columns, sample, targets.sampled(columns, scan, sample), scan.count(Part.TRAINING));
                int[] large = IntStream.range(0, columns.features().size())
                        .filter(feature ->
                                columns.binned() && !scan.column(feature).isComplete())
                        .toArray();
                Optional<DetailDetection> detail =
                        columns.binned() ? Optional.of(new DetailDetection(detection)) : Optional.empty();
                List<Slot> codes = detail.map(detection::codes).orElse(List.of());
                try (CountedValues counted =
                        new ValueCounter(selected.sparkSession(), found, scan).count(large, codes)) {
                    return new Result(
                            scan,
                            Vocabularies.of(counted, codes, new IdRule(columns, scan, detection), targets),
                            targets,
                            detection,
                            detail.map(test -> test.find(codes)).orElse(DetailDetection.Detail.NONE));
                }
            } finally {
                // A local context that stops during the removal prints a stack trace.
                found.unpersist(found.context().isLocal());
            }
        });
    }

    /** A cached scan refers to this and not to its partition, through whose rows Spark's estimate of the scan's size would visit the whole executor. */
    private static final class Uncounted implements ObjIntConsumer<UTF8String> {
        private TextCounts block = new TextCounts();

        @Override
        public void accept(UTF8String text, int column) {
            block.add(column, text, 1);
        }
    }

    private final class Partition implements Iterator<Serializable> {
        private final Uncounted uncounted = new Uncounted();
        private final TableScan scan = new TableScan(columns, uncounted);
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
                TextCounts texts = new TextCounts();
                uncounted.block = texts;
                NumberCounts numbers = new NumberCounts(columns.features().size());
                while (texts.bytes() < BLOCK_BYTES && !numbers.isFull() && rows.hasNext()) {
                    scan.add(rows.next(), StatisticsPass.this, numbers);
                }
                ended = !rows.hasNext();
                blocks.addAll(ended ? List.of(texts, numbers, scan) : List.of(texts, numbers));
            }
            return blocks.remove();
        }
    }
}
