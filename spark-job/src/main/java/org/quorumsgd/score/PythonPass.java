package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.python.Predictions;

/**
 * Scores rows in a Python worker. Its first input is a struct of the model's columns.
 *
 * @param counter takes the statistics of the report; null under {@code transform}
 */
record PythonPass(Predictions predictions, @Nullable Counter counter) implements RowPass {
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
        private final ReadAhead rows;
        private final Predictions.OfTask worker;
        private final PythonPass pass;
        private final int partition;
        private final Tally tally = new Tally();
        private final int columns;
        private final UnsafeProjection inputs;
        private final UnsafeProjection result;
        private final JoinedRow joined = new JoinedRow();
        private List<UnsafeRow> predicted = List.of();
        private int readRows;
        private long readBytes;
        private boolean ended;

        Partition(
                PythonPass pass,
                Iterator<InternalRow> rows,
                int partition,
                UnsafeProjection inputs,
                UnsafeProjection result) {
            this.rows = new ReadAhead(rows);
            this.worker = pass.predictions.open();
            this.pass = pass;
            this.partition = partition;
            this.columns = pass.predictions.values().size();
            this.inputs = inputs;
            this.result = result;
        }

        @Override
        public boolean hasNext() {
            if (rows.isUsedUp() && !ended) {
                predictSome();
            }
            return !rows.isUsedUp();
        }

        @Override
        public InternalRow next() {
            if (!hasNext()) {
                throw new java.util.NoSuchElementException();
            }
            UnsafeRow prediction = predicted.get(rows.place());
            InternalRow row = rows.take();
            if (pass.counter != null) {
                InternalRow given = inputs.apply(row);
                pass.counter.gaps.count(given.getStruct(0, columns), tally);
                pass.counter.classes.count(given, prediction, tally);
                pass.counter.numbers.count(prediction, tally.predictions);
            }
            return result.apply(joined.apply(row, prediction));
        }

        private void predictSome() {
            readRows = 0;
            readBytes = 0;
            List<InternalRow> read = rows.read(row -> {
                readBytes += (row instanceof UnsafeRow whole ? whole : inputs.apply(row)).getSizeInBytes();
                return worker.wantsMore(++readRows, readBytes);
            });
            ended = read.isEmpty();
            if (ended) {
                pass.finish(partition, tally);
            } else { // The projection reuses its row, so the stream must be lazy.
                predicted = worker.of(read.stream().map(row -> inputs.apply(row).getStruct(0, columns))::iterator);
            }
        }
    }
}
