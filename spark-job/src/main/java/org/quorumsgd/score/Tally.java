package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.Column.Status;
import org.quorumsgd.features.RecordLayout;
import org.quorumsgd.model.ModelInput;
import org.quorumsgd.model.TrainedModel;

/** The counts behind the data report and the metrics, of one partition or of several. */
final class Tally implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int STATUSES = Status.values().length;

    /** Of the unseen labels, the first ones in alphabetical order are kept; their counts stay exact when tallies are added. */
    private static final int NAMED_LABELS = 20;

    final TreeMap<String, Long> unseenLabels = new TreeMap<>();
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

        private OfTask(Counter counter, TrainedModel model, int partition) {
            this.tallies = counter.tallies();

            this.partition = partition;
            this.labelled = counter.firstLabelColumn() < 0 ? null : new LabelledRows(model, counter, tally);
            if (model.input() instanceof ModelInput.Columns table) {
                layout = table.preparation().layout();
                columns = table.preparation().columns();
                tally.statuses = new long[columns.size() * STATUSES];
                tally.far = new long[table.preparation().numbers()];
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
            if (labelled != null) {
                labelled.add(
                        inputs,
                        base,
                        layout == null || !layout.hasOffset() || Float.isFinite(layout.offset(record, 0)));
            }
        }

        private void countFar(Column column, float[] record, int begin) {
            for (int j = 0; j < column.numbers(); j++) {
                tally.far[begin + j] += FarValues.isFar(column, j, record[begin + j]) ? 1 : 0;
            }
        }

        /** Evaluates the network's outputs for the batch on those of its rows whose label is known. */
        void evaluate(float[] outputs) {
            if (labelled != null) {
                labelled.evaluate(outputs);
            }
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
