package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.engine.AssignedGpu;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.predict.RowModel;

/** The rows of one partition with a model's predictions, computed batch by batch. The network is opened once, for the first batch. */
final class ScoredRows implements Iterator<InternalRow> {
    private final ReadAhead rows;
    private final ScoringPass pass;
    private final TrainedModel model;
    private final Function<InternalRow, float[]> reader;
    private final UnsafeProjection inputs;
    private final UnsafeProjection result;
    private final @Nullable Object[] values;
    private final InternalRow added;
    private final JoinedRow joined = new JoinedRow();
    private final Tally.@Nullable OfTask tally;

    private final List<float[]> records = new ArrayList<>();
    private final Optional<ExactOffset> offset;
    private final double[] bases;
    private @Nullable NetworkComputation computation;
    private float[] outputs = new float[0];
    private float[] ofRow = new float[0];
    private long scored;
    private boolean ended;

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
        this.rows = new ReadAhead(rows);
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
        if (rows.isUsedUp() && !ended) {
            nextBatch();
        }
        return !rows.isUsedUp();
    }

    @Override
    public InternalRow next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        int next = rows.place();
        System.arraycopy(outputs, next * ofRow.length, ofRow, 0, ofRow.length);
        pass.outputs().write(model, records.get(next), ofRow, bases[next], values);
        return result.apply(joined.apply(rows.take(), added));
    }

    private void nextBatch() {
        records.clear();
        if (rows.read(this::add).isEmpty()) {
            ended = true;
            if (tally != null) {
                tally.finish();
            }
            return;
        }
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

    /** Returns whether the batch has room for another row. */
    private boolean add(InternalRow row) {
        InternalRow read = inputs.apply(row);
        float[] record = reader.apply(read);
        bases[records.size()] = offset.isPresent() ? offset.get().base(record, 0) : 0;
        if (tally != null) {
            tally.count(record, bases[records.size()], read);
        }
        records.add(record);
        return records.size() < model.batchSize();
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
