package org.quorumsgd.score;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Column.Status;
import org.quorumsgd.model.features.ColumnCells;
import org.quorumsgd.model.features.ColumnValues;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;

/** The counts behind the data report and the metrics, of one partition or of several. */
final class Tally implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int STATUSES = Status.values().length;

    /** Of the unseen labels, the first ones in alphabetical order are kept; their counts stay exact when tallies are added. */
    private static final int NAMED_LABELS = 20;

    private static final int MOST_PROFILED_COLUMNS = 300;

    final TreeMap<String, Long> unseenLabels = new TreeMap<>();
    final PredictionSums predictions = new PredictionSums();

    /** By the index of a column of single values, unless the table is too wide to have a profile. */
    final Map<Integer, ValueCounts> values = new HashMap<>();

    /** The rows without a value, by the name of a column that a PyTorch model reads. */
    final Map<String, Long> gaps = new TreeMap<>();

    EvaluationSums sums = EvaluationSums.ZERO;
    long rows;
    long rowsWithUnseenLabel;

    /** The labelled rows whose weight is missing or below 0. */
    long rowsWithoutWeight;

    private long[] statuses = new long[0];

    /** For each number of the table's own columns, how many values were {@link FarValues far} out of range. */
    private long[] far = new long[0];

    long far(int number) {
        return far[number];
    }

    long count(int column, Status status) {
        return statuses.length == 0 ? 0 : statuses[column * STATUSES + status.ordinal()];
    }

    void add(Tally other) {
        statuses = sum(statuses, other.statuses);
        far = sum(far, other.far);
        predictions.add(other.predictions);
        other.values.forEach((column, counts) ->
                values.computeIfAbsent(column, absent -> new ValueCounts()).add(counts));
        other.gaps.forEach((column, count) -> gaps.merge(column, count, Long::sum));
        rowsWithoutWeight += other.rowsWithoutWeight;
        other.unseenLabels.forEach(this::name);
        sums = sums.plus(other.sums);
        rows += other.rows;
        rowsWithUnseenLabel += other.rowsWithUnseenLabel;
    }

    private static long[] sum(long[] counts, long[] others) {
        long[] sum = Arrays.copyOf(counts, Math.max(counts.length, others.length));
        for (int i = 0; i < others.length; i++) {
            sum[i] += others[i];
        }
        return sum;
    }

    void name(String label, long count) {
        unseenLabels.merge(label, count, Long::sum);
        if (unseenLabels.size() > NAMED_LABELS) {
            unseenLabels.pollLastEntry();
        }
    }

    /**
     * Travels to the tasks.
     *
     * @param firstLabelColumn where the columns of {@link Labels} are in a row of inputs; negative if there is no label
     * @param weighted whether a weight follows them
     */
    record Counter(PartitionTallies tallies, int firstLabelColumn, boolean weighted) implements Serializable {
        OfTask open(TrainedModel model, int partition) {
            return new OfTask(this, model, partition);
        }
    }

    /** Counts the rows of one partition. */
    static final class OfTask {
        private final Tally tally = new Tally();
        private final PartitionTallies tallies;

        private final int partition;
        private final @Nullable RecordLayout layout;
        private final List<Column> columns;
        private final @Nullable LabelledRows labelled;
        private final List<Counted> counted = new ArrayList<>();
        private final Task task;

        /** For each row of the current batch. */
        private final double[] bases;

        private final boolean[] predictable;
        private int inBatch;

        private record Counted(ColumnCells cells, ValueCounts counts) {}

        private OfTask(Counter counter, TrainedModel model, int partition) {
            this.tallies = counter.tallies();

            this.partition = partition;
            this.task = model.task();
            this.bases = new double[model.batchSize()];
            this.predictable = new boolean[model.batchSize()];
            this.labelled = counter.firstLabelColumn() < 0 ? null : new LabelledRows(model, counter, tally);
            if (model.input() instanceof ModelInput.Columns table) {
                layout = table.preparation().layout();
                columns = table.preparation().columns();
                tally.statuses = new long[columns.size() * STATUSES];
                tally.far = new long[table.preparation().numbers()];
                for (int at = 0; at < columns.size() && columns.size() <= MOST_PROFILED_COLUMNS; at++) {
                    if (ColumnValues.of(table.preparation(), at).isPresent()) {
                        ValueCounts counts = new ValueCounts();
                        tally.values.put(at, counts);
                        counted.add(new Counted(new ColumnCells(table.preparation(), layout, at), counts));
                    }
                }
            } else {
                layout = null;
                columns = List.of();
            }
        }

        /** Counts the next row of a batch. */
        void count(float[] record, double base, InternalRow inputs) {
            tally.rows++;
            for (int column = 0; layout != null && column < columns.size(); column++) {
                Status status = layout.status(column, record, 0);
                tally.statuses[column * STATUSES + status.ordinal()]++;
                if (status == Status.OUT_OF_RANGE) {
                    countFar(columns.get(column), record, layout.begin(column, record, 0));
                }
            }
            for (Counted column : counted) {
                column.counts.add(column.cells.first(record, 0));
            }
            bases[inBatch] = base;
            predictable[inBatch] = layout == null || !layout.hasOffset() || Float.isFinite(layout.offset(record, 0));
            if (labelled != null) {
                labelled.add(inputs, base, predictable[inBatch]);
            }
            inBatch++;
        }

        private void countFar(Column column, float[] record, int begin) {
            for (int j = 0; j < column.numbers(); j++) {
                tally.far[begin + j] += FarValues.isFar(column, j, record[begin + j]) ? 1 : 0;
            }
        }

        /** Counts the network's outputs for the batch, and evaluates them on those of its rows whose label is known. */
        void evaluate(float[] outputs) {
            int each = outputs.length / inBatch;
            for (int row = 0; row < inBatch; row++) {
                if (predictable[row]) {
                    tally.predictions.add(shown(Arrays.copyOfRange(outputs, row * each, (row + 1) * each), bases[row]));
                }
            }
            inBatch = 0;
            if (labelled != null) {
                labelled.evaluate(outputs);
            }
        }

        private double[] shown(float[] outputs, double base) {
            if (task instanceof Regression regression) {
                return new double[] {regression.predict(outputs, base)[regression.centralOutput()]};
            }
            double[] probabilities = new double[outputs.length];
            Arrays.setAll(probabilities, at -> outputs[at]);
            return probabilities;
        }

        /** Reports the partition, all of whose rows have been counted. */
        void finish() {
            if (labelled != null) {
                tally.sums = labelled.result();
            }
            tallies.add(new PartitionTallies.Shard(partition, tally));
        }
    }
}
