package org.quorumsgd.score;

import java.io.Serializable;
import java.util.Arrays;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.features.Column.Status;
import org.quorumsgd.features.RecordLayout;
import org.quorumsgd.learning.ExampleBatch;
import org.quorumsgd.model.ModelInput;
import org.quorumsgd.model.TrainedModel;

/** The counts behind the data report and the metrics, of one partition or of several. */
final class Tally implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final int STATUSES = Status.values().length;

    /** Of the unseen labels, the first ones in alphabetical order are kept; their counts stay exact when tallies are added. */
    private static final int NAMED_LABELS = 20;

    final RegressionSums regression = new RegressionSums();
    final TreeMap<String, Long> unseenLabels = new TreeMap<>();
    EvaluationSums sums = EvaluationSums.ZERO;
    long rows;
    long rowsWithUnseenLabel;

    private long[] statuses = new long[0];

    long count(int column, Status status) {
        return statuses.length == 0 ? 0 : statuses[column * STATUSES + status.ordinal()];
    }

    void add(Tally other) {
        statuses = Arrays.copyOf(statuses, Math.max(statuses.length, other.statuses.length));
        for (int i = 0; i < other.statuses.length; i++) {
            statuses[i] += other.statuses[i];
        }
        regression.add(other.regression);
        other.unseenLabels.forEach(this::name);
        sums = sums.plus(other.sums);
        rows += other.rows;
        rowsWithUnseenLabel += other.rowsWithUnseenLabel;
    }

    private void name(String label, long count) {
        unseenLabels.merge(label, count, Long::sum);
        if (unseenLabels.size() > NAMED_LABELS) {
            unseenLabels.pollLastEntry();
        }
    }

    /**
     * Travels to the tasks.
     *
     * @param firstLabelColumn where the columns of {@link Labels} are in a row of inputs; negative if there is no label
     */
    record Counter(PartitionTallies tallies, int firstLabelColumn) implements Serializable {
        OfTask open(TrainedModel model, int partition) {
            return new OfTask(this, model, partition);
        }
    }

    /** Counts the rows of one partition. */
    static final class OfTask {
        private final Tally tally = new Tally();
        private final PartitionTallies tallies;
        private final TrainedModel model;
        private final int partition;
        private final @Nullable RecordLayout layout;
        private final @Nullable Labels labels;
        private final double[] targets;
        private int inBatch;

        private OfTask(Counter counter, TrainedModel model, int partition) {
            this.tallies = counter.tallies();
            this.model = model;
            this.partition = partition;
            this.labels =
                    counter.firstLabelColumn() < 0 ? null : new Labels(model.classes(), counter.firstLabelColumn());
            this.targets = new double[model.batchSize()];
            if (model.input() instanceof ModelInput.Columns table) {
                layout = table.preparation().layout();
                tally.statuses = new long[table.preparation().columns().size() * STATUSES];
            } else {
                layout = null;
            }
        }

        /** Counts the next row of a batch. */
        void count(float[] record, InternalRow inputs) {
            tally.rows++;
            for (int column = 0; layout != null && column * STATUSES < tally.statuses.length; column++) {
                tally.statuses[
                        column * STATUSES + layout.status(column, record, 0).ordinal()]++;
            }
            targets[inBatch++] = labels == null || labels.isMissing(inputs) ? Double.NaN : target(labels, inputs);
        }

        private double target(Labels known, InternalRow inputs) {
            double target = model.classes().isEmpty() ? known.number(inputs) : known.index(inputs);
            if (Double.isFinite(target) && (model.classes().isEmpty() || target != Labels.UNKNOWN)) {
                return target;
            }
            tally.rowsWithUnseenLabel++;
            tally.name(known.text(inputs), 1);
            return Double.NaN;
        }

        /** Evaluates the network's outputs for the batch on those of its rows whose label is known. */
        void evaluate(float[] outputs) {
            int each = outputs.length / inBatch;
            float[] knownTargets = new float[inBatch];
            float[] knownOutputs = new float[outputs.length];
            int known = 0;
            for (int b = 0; b < inBatch; b++) {
                if (!Double.isNaN(targets[b])) {
                    knownTargets[known] = (float) targets[b];
                    if (model.classes().isEmpty()) {
                        knownTargets[known] = model.input().target(knownTargets[known]);
                        tally.regression.add(model.prediction(outputs[b * each]), targets[b]);
                    }
                    System.arraycopy(outputs, b * each, knownOutputs, known++ * each, each);
                }
            }
            inBatch = 0;
            if (known > 0) {
                ExampleBatch batch = new ExampleBatch(new float[0], Arrays.copyOf(knownTargets, known));
                tally.sums = tally.sums.plus(model.loss().evaluate(Arrays.copyOf(knownOutputs, known * each), batch));
            }
        }

        /** Reports the partition, all of whose rows have been counted. */
        void finish() {
            tallies.add(new PartitionTallies.Shard(partition, tally));
        }
    }
}
