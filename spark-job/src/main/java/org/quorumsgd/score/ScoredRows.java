package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.TaskContext;
import org.apache.spark.rdd.InputFileBlockHolder$;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.engine.AssignedGpu;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.predict.RowModel;

/** The rows of one partition with a model's predictions, computed batch by batch. The network is opened once, for the first batch. */
final class ScoredRows implements Iterator<InternalRow> {
    private final Iterator<InternalRow> rows;
    private final ScoringPass pass;
    private final TrainedModel model;
    private final Function<InternalRow, float[]> reader;
    private final UnsafeProjection inputs;
    private final UnsafeProjection result;
    private final @Nullable Object[] values;
    private final InternalRow added;
    private final JoinedRow joined = new JoinedRow();
    private final Tally.@Nullable OfTask tally;

    private final List<InternalRow> batch = new ArrayList<>();
    private final List<float[]> records = new ArrayList<>();
    private final List<Source> sources = new ArrayList<>();
    private final Optional<ExactOffset> offset;
    private final double[] bases;
    private @Nullable NetworkComputation computation;
    private float[] outputs = new float[0];
    private float[] ofRow = new float[0];
    private Source reading = Source.current();
    private Source shown = reading;
    private int next;
    private long scored;
    private boolean ended;

    /** The file that a row came from. Spark keeps it in the thread for {@code input_file_name()}, and a batch reads ahead. */
    record Source(UTF8String path, long start, long length) {
        static Source current() {
            InputFileBlockHolder$ holder = InputFileBlockHolder$.MODULE$;
            return new Source(holder.getInputFilePath(), holder.getStartOffset(), holder.getLength());
        }

        void show() {
            InputFileBlockHolder$.MODULE$.set(path.toString(), Math.max(0, start), length);
        }
    }

    /**
     * @param inputs selects the columns that the pass reads
     * @param width the number of added columns
     * @param result copies a row and its added columns into one
     */
    ScoredRows(
            Iterator<InternalRow> rows,
            ScoringPass pass,
            int partition,
            UnsafeProjection inputs,
            int width,
            UnsafeProjection result) {
        this.rows = rows;
        this.pass = pass;
        this.model = pass.model().value();
        this.reader = pass.reader().open(model);
        this.offset = model.input().exactOffset();
        this.bases = new double[model.batchSize()];
        this.inputs = inputs;
        this.result = result;
        this.values = new Object[width];
        this.added = new GenericInternalRow(values);
        Tally.Counter counter = pass.counter();
        this.tally = counter == null ? null : counter.open(model, partition);
    }

    @Override
    public boolean hasNext() {
        if (next == batch.size() && !ended) {
            nextBatch();
        }
        return next < batch.size();
    }

    @Override
    public InternalRow next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        System.arraycopy(outputs, next * ofRow.length, ofRow, 0, ofRow.length);
        pass.outputs().write(model, records.get(next), ofRow, bases[next], values);
        show(sources.get(next));
        return result.apply(joined.apply(batch.get(next++), added));
    }

    private void nextBatch() {
        show(reading);
        batch.clear();
        sources.clear();
        next = 0;
        records.clear();
        while (batch.size() < model.batchSize() && rows.hasNext()) {
            InternalRow row = rows.next();
            InternalRow read = inputs.apply(row);
            float[] record = reader.apply(read);
            bases[batch.size()] = offset.isPresent() ? offset.get().base(record, 0) : 0;
            if (tally != null) {
                tally.count(record, bases[batch.size()], read);
            }
            records.add(record);
            batch.add(row.copy());
            sources.add(Source.current());
        }
        if (batch.isEmpty()) {
            ended = true;
            if (tally != null) {
                tally.finish();
            }
            return;
        }
        reading = Source.current();
        shown = reading;
        RowModel ofTable = model.rows();
        outputs = ofTable != null
                ? ofTable.outputs(records)
                : computation().outputs(model.input().batch(records), scored);
        ofRow = new float[outputs.length / records.size()];
        scored += records.size();
        if (tally != null) {
            tally.evaluate(outputs);
        }
    }

    private void show(Source source) {
        if (!source.equals(shown)) {
            shown = source;
            source.show();
        }
    }

    private NetworkComputation computation() {
        if (computation == null) {
            AssignedGpu.ofTask();
            NetworkComputation opened = model.open();
            TaskContext.get().addTaskCompletionListener((TaskCompletionListener) task -> opened.close());
            computation = opened;
            AssignedGpu.warnIfUnused(model.network().device());
        }
        return computation;
    }
}
