package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Arrays;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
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

    long count(int column, Status status) {
        return statuses.length == 0 ? 0 : statuses[column * STATUSES + status.ordinal()];
    }

    void add(Tally other) {
        statuses = Arrays.copyOf(statuses, Math.max(statuses.length, other.statuses.length));
        for (int i = 0; i < other.statuses.length; i++) {
            statuses[i] += other.statuses[i];
        }
        rowsWithoutWeight += other.rowsWithoutWeight;
        other.unseenLabels.forEach(this::name);
        sums = sums.plus(other.sums);
        rows += other.rows;
        rowsWithUnseenLabel += other.rowsWithUnseenLabel;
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
        private final @Nullable LabelledRows labelled;

        private OfTask(Counter counter, TrainedModel model, int partition) {
            this.tallies = counter.tallies();

            this.partition = partition;
            this.labelled = counter.firstLabelColumn() < 0 ? null : new LabelledRows(model, counter, tally);
            if (model.input() instanceof ModelInput.Columns table) {
                layout = table.preparation().layout();
                tally.statuses = new long[table.preparation().columns().size() * STATUSES];
            } else {
                layout = null;
            }
        }

        /** Counts the next row of a batch. */
        void count(float[] record, double base, InternalRow inputs) {
            tally.rows++;
            for (int column = 0; layout != null && column * STATUSES < tally.statuses.length; column++) {
                tally.statuses[
                        column * STATUSES + layout.status(column, record, 0).ordinal()]++;
            }
            if (labelled != null) {
                labelled.add(
                        inputs,
                        base,
                        layout == null || !layout.hasOffset() || Float.isFinite(layout.offset(record, 0)));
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
