package org.quorumsgd.score;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructField;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.python.Predictions;
import org.quorumsgd.data.arrow.Groups;

/**
 * Scores rows in a Python worker. Its first input is a struct of the model's columns.
 *
 * @param group the column by which the rows are sorted, if the worker needs whole groups
 * @param counter takes the statistics of the report; null under {@code transform}
 */
record PythonPass(
        Predictions predictions,
        @Nullable String group,
        @Nullable Counter counter) implements RowPass {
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
        /** Those of the groups that have been read. */
        private final List<Integer> sizes = new ArrayList<>();

        private @Nullable Object lastKey;
        private long groupBytes;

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
            sizes.clear();
            String group = pass.group;
            List<InternalRow> read = rows.read(
                    this::wantsMore, group == null ? null : (last, row) -> Objects.equals(lastKey, key(row, group)));
            ended = read.isEmpty();
            if (ended) {
                pass.finish(partition, tally);
                return;
            }
            // The projection reuses its row, so the stream must be lazy.
            Stream<UnsafeRow> values =
                    read.stream().map(row -> inputs.apply(row).getStruct(0, columns));
            predicted = group == null ? worker.of(values) : worker.ofGroups(values, sizes);
        }

        private boolean wantsMore(InternalRow row) {
            int bytes = (row instanceof UnsafeRow whole ? whole : inputs.apply(row)).getSizeInBytes();
            readBytes += bytes;
            if (pass.group != null) {
                addToGroup(row, pass.group);
            }
            return worker.wantsMore(++readRows, readBytes);
        }

        private void addToGroup(InternalRow row, String group) {
            Object key = key(row, group);
            if (sizes.isEmpty() || !Objects.equals(key, lastKey)) {
                sizes.add(0);
                groupBytes = 0;
                lastKey = key;
            }
            sizes.set(sizes.size() - 1, sizes.get(sizes.size() - 1) + 1);
            groupBytes += inputs.apply(row).getStruct(0, columns).getSizeInBytes();
            if (!Groups.hasRoomFor(groupBytes)) {
                throw Groups.tooLarge(group, key);
            }
        }

        private @Nullable Object key(InternalRow row, String group) {
            StructField field = pass.predictions.values().apply(group);
            return InternalRow.copyValue(inputs.apply(row)
                    .getStruct(0, columns)
                    .get(pass.predictions.values().fieldIndex(group), field.dataType()));
        }
    }
}
