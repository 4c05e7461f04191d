package org.quorumsgd.score;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.learning.ExampleBatch;
import org.quorumsgd.learning.NetworkComputation;
import org.quorumsgd.model.ModelInput;
import org.quorumsgd.model.TrainedModel;

/** The rows of a partition with what a model makes of them, batch by batch. */
final class ScoredRows implements Iterator<Row> {
    private final Iterator<Row> rows;
    private final TrainedModel model;
    private final NetworkComputation computation;
    private final FeatureColumn features;
    private final @Nullable Labels labels;
    private final int[] kept;
    private final OutputColumns added;
    private final Deque<Row> ready = new ArrayDeque<>();
    private EvaluationSums sums = EvaluationSums.ZERO;
    private long taken;

    /** @param computation of the model; closed by whoever opened it */
    ScoredRows(
            Iterator<Row> rows,
            TrainedModel model,
            NetworkComputation computation,
            FeatureColumn features,
            @Nullable Labels labels,
            int[] kept,
            OutputColumns added) {
        this.rows = rows;
        this.model = model;
        this.computation = computation;
        this.features = features;
        this.labels = labels;
        this.kept = kept;
        this.added = added;
    }

    @Override
    public boolean hasNext() {
        if (ready.isEmpty() && rows.hasNext()) {
            nextBatch();
        }
        return !ready.isEmpty();
    }

    @Override
    public Row next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return ready.remove();
    }

    /** Of the rows so far that have a label which the model knows. */
    EvaluationSums sums() {
        return sums;
    }

    private void nextBatch() {
        List<Row> taking = new ArrayList<>(model.batchSize());
        while (taking.size() < model.batchSize() && rows.hasNext()) {
            taking.add(rows.next());
        }
        ModelInput input = model.input();
        ExampleBatch batch = new ExampleBatch(
                input.batch(taking.stream()
                        .map(row -> features.numbers(row, input.numbers()))
                        .toList()),
                new float[taking.size()]);
        float[] outputs = computation.outputs(batch, taken);
        taken += taking.size();
        int each = outputs.length / taking.size();
        for (int b = 0; b < taking.size(); b++) {
            ready.add(row(taking.get(b), Arrays.copyOfRange(outputs, b * each, (b + 1) * each)));
        }
        if (labels != null) {
            judge(taking, labels, outputs, each);
        }
    }

    private Row row(Row from, float[] outputs) {
        Object[] more = added.of(outputs);
        Object[] values = new Object[kept.length + more.length];
        for (int i = 0; i < kept.length; i++) {
            values[i] = from.get(kept[i]);
        }
        System.arraycopy(more, 0, values, kept.length, more.length);
        return RowFactory.create(values);
    }

    private void judge(List<Row> taken, Labels labels, float[] outputs, int each) {
        float[] targets = new float[taken.size()];
        float[] judged = new float[outputs.length];
        int known = 0;
        for (int b = 0; b < taken.size(); b++) {
            float target = labels.target(taken.get(b));
            if (!Float.isNaN(target)) {
                targets[known] = model.classes().isEmpty() ? model.input().target(target) : target;
                System.arraycopy(outputs, b * each, judged, known * each, each);
                known++;
            }
        }
        ExampleBatch batch = new ExampleBatch(new float[0], Arrays.copyOf(targets, known));
        sums = sums.plus(model.loss().evaluate(Arrays.copyOf(judged, known * each), batch));
    }
}
