package org.quorumsgd.score;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.RawLabels;
import org.quorumsgd.model.task.Targets;
import org.quorumsgd.model.task.Task;

/** Evaluates a model on those rows of a partition that have all their labels and a weight above 0, as training's evaluations do. */
final class LabelledRows {
    private final Task task;
    private final Tally tally;
    private final Task.Evaluator evaluator;
    private final List<Label> scalings;
    private final List<Labels> labels;

    /** The place of the weight in a row, or -1. */
    private final int weightColumn;

    /** For each evaluated row of the current batch: its place in the batch, its targets and its weight. */
    private final int[] places;

    private final double[] targets;
    private final float[] weights;
    private final float[] bases;
    private int evaluated;
    private int inBatch;

    /** @param tally counts the rows that are left out */
    LabelledRows(TrainedModel model, Tally.Counter counter, Tally tally) {
        this.task = model.task();
        this.tally = tally;
        this.evaluator = task.evaluator();
        this.scalings = task.labels();
        this.labels = IntStream.range(0, scalings.size())
                .mapToObj(label -> new Labels(task.classes(), counter.firstLabelColumn() + 2 * label))
                .toList();
        this.weightColumn = counter.weighted() ? counter.firstLabelColumn() + 2 * labels.size() : -1;
        this.places = new int[model.batchSize()];
        this.targets = new double[model.batchSize() * labels.size()];
        this.weights = new float[model.batchSize()];
        this.bases = new float[model.batchSize()];
    }

    /** Takes in the next row of a batch. A row without a usable offset is not predictable. */
    void add(InternalRow row, double base, boolean predictable) {
        places[evaluated] = inBatch++;
        double weight = weightColumn < 0 ? 1 : row.isNullAt(weightColumn) ? Double.NaN : row.getDouble(weightColumn);
        if (!predictable || weight == 0 || !readTargets(row, base)) {
            return;
        }
        if (!(weight > 0 && Double.isFinite(weight))) {
            tally.rowsWithoutWeight++;
            return;
        }
        double ofClass = task.weightOf(targets[evaluated * labels.size()]);
        bases[evaluated] = (float) (base / scalings.get(0).scale());
        weights[evaluated++] = (float) (weight * ofClass);
    }

    private boolean readTargets(InternalRow row, double base) {
        RawLabels raw = new InRow(labels, row);
        for (int j = 0; j < labels.size(); j++) {
            Labels label = labels.get(j);
            if (label.isMissing(row)) {
                return false;
            }
            double value = task.read(raw, j);
            if (!Double.isFinite(value)) {
                tally.rowsWithUnseenLabel++;
                tally.name(label.text(row), 1);
                return false;
            }
            targets[evaluated * labels.size() + j] = scalings.get(j).scaled(value - base);
        }
        return true;
    }

    /** Evaluates the outputs for all rows of the batch, and begins the next one. */
    void evaluate(float[] outputs) {
        int each = outputs.length / inBatch;
        float[] chosen = new float[evaluated * each];
        for (int row = 0; row < evaluated; row++) {
            System.arraycopy(outputs, places[row] * each, chosen, row * each, each);
        }
        evaluator.add(chosen, new Targets(Arrays.copyOf(targets, evaluated * labels.size()), weights, bases));
        evaluated = 0;
        inBatch = 0;
    }

    EvaluationSums result() {
        return evaluator.result();
    }

    private record InRow(List<Labels> labels, InternalRow row) implements RawLabels {
        @Override
        public double number(int label) {
            return labels.get(label).number(row);
        }

        @Override
        public int classIndex(int label) {
            return labels.get(label).index(row);
        }
    }
}
