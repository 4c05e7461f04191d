package org.quorumsgd.score;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.python.Predictions;
import org.quorumsgd.score.ScoredRows.Source;

/**
 * Scores rows in a Python worker. Its first input is a struct of the model's columns.
 *
 * @param counter takes the statistics of the report; null under {@code transform}
 */
record PythonPass(Predictions predictions, @Nullable Counter counter) implements RowPass {
    private static final int CALL_BYTES = 4 << 20;
    private static final int CALL_ROWS = 256;

    record Counter(PartitionTallies tallies, InputGaps gaps, PredictedClasses classes, PredictedNumbers numbers)
            implements Serializable {}

    @Override
    public Iterator<InternalRow> scored(
            Iterator<InternalRow> rows, int partition, UnsafeProjection inputs, int width, UnsafeProjection result) {
        if (rows.hasNext()) {
            return new Partition(this, rows, partition, inputs, result);
        }
        finish(partition, new Tally());
        return rows;
    }

    private void finish(int partition, Tally tally) {
        if (counter != null) {
            counter.tallies.add(new PartitionTallies.Shard(partition, tally));
        }
    }

    /** How {@code explain} shows it. */
    @Override
    public String toString() {
        return "Quorum model " + predictions.sent().id();
    }

    private static final class Partition implements Iterator<InternalRow> {
        private final Iterator<InternalRow> rows;
        private final Predictions.OfTask worker;
        private final PythonPass pass;
        private final int partition;
        private final Tally tally = new Tally();
        private final int columns;
        private final UnsafeProjection inputs;
        private final UnsafeProjection result;
        private final List<InternalRow> read = new ArrayList<>();
        private final List<Source> sources = new ArrayList<>();
        private List<UnsafeRow> predicted = List.of();
        private Source reading = Source.current();
        private int next;

        Partition(
                PythonPass pass,
                Iterator<InternalRow> rows,
                int partition,
                UnsafeProjection inputs,
                UnsafeProjection result) {
            this.rows = rows;
            this.worker = pass.predictions.open();
            this.pass = pass;
            this.partition = partition;
            this.columns = pass.predictions.values().size();
            this.inputs = inputs;
            this.result = result;
        }

        @Override
        public boolean hasNext() {
            if (next == read.size()) {
                predictSome();
            }
            return next < read.size();
        }

        @Override
        public InternalRow next() {
            if (!hasNext()) {
                throw new java.util.NoSuchElementException();
            }
            sources.get(next).show();
            if (pass.counter != null) {
                InternalRow given = inputs.apply(read.get(next));
                pass.counter.gaps.count(given.getStruct(0, columns), tally);
                pass.counter.classes.count(given, predicted.get(next), tally);
                pass.counter.numbers.count(predicted.get(next), tally.predictions);
            }
            return result.apply(new JoinedRow(read.get(next), predicted.get(next++)));
        }

        /** Sends whole minibatches, so that only a partition's last one is smaller. */
        private void predictSome() {
            reading.show();
            read.clear();
            sources.clear();
            next = 0;
            List<UnsafeRow> sent = new ArrayList<>();
            long bytes = 0;
            while ((sent.size() % worker.batchSize() != 0 || (bytes < CALL_BYTES && sent.size() < CALL_ROWS))
                    && rows.hasNext()) {
                InternalRow row = rows.next();
                UnsafeRow values = inputs.apply(row).getStruct(0, columns).copy();
                read.add(row.copy());
                sources.add(Source.current());
                sent.add(values);
                bytes += row instanceof UnsafeRow whole ? whole.getSizeInBytes() : values.getSizeInBytes();
            }
            reading = Source.current();
            predicted = sent.isEmpty() ? List.of() : worker.of(sent);
            if (sent.isEmpty()) {
                pass.finish(partition, tally);
            }
        }
    }
}
