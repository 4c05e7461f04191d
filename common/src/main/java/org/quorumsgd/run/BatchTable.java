package org.quorumsgd.run;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code batch.csv}: one row a run, the keys in which the runs differ, how it stands, and what its summary says. A key that
 * has the name of a column of the summary stands there only: both tell the same of a run that is done.
 */
public final class BatchTable {
    private static final String RUN = "run";
    private static final String CELL = "cell";
    private static final String GROUP = "group";
    private static final String STATUS = "status";
    private static final String REASON = "reason";
    private static final String CHOSEN_EPOCH = "chosen_epoch";
    private static final String TEST = "test_";
    private static final TableSchema SUMMARY = summaryColumns();

    private final TableSchema schema;

    /** The table for runs that differ in keys of these names. */
    public BatchTable(Iterable<String> variedKeys) {
        TableSchema.Builder columns = TableSchema.named("batch");
        columns.strings(RUN, "directory of the run, below that of the batch");
        columns.strings(CELL, "hash of the run's configuration; equal configurations have the same hash in any batch");
        columns.strings(GROUP, "equal for runs that differ only in their seed");
        for (String key : variedKeys) {
            if (SUMMARY.position(key) == null) {
                columns.strings(key, "value of the key in this run");
            }
        }
        SUMMARY.columns().forEach(columns::add);
        this.schema = columns.build();
    }

    public TableSchema schema() {
        return schema;
    }

    /**
     * The row of a run.
     *
     * @param cell identifies the run's configuration
     * @param group the label without the seed
     * @param values of the keys by name; null for a key without a value
     * @param status a {@link RunStatus} in lower case, or that it waits
     * @param summary null for a run that has none
     * @param reason why it ended before its time; null where it did not
     */
    public Row row(
            String run,
            String cell,
            String group,
            Map<String, @Nullable String> values,
            String status,
            @Nullable Summary summary,
            @Nullable String reason) {
        Row row = schema.row();
        set(row, RUN, run);
        set(row, CELL, cell);
        set(row, GROUP, group);
        values.forEach((key, value) -> set(row, key, value));
        if (summary != null) {
            Map<String, @Nullable Object> measured = Json.properties(summary);
            SUMMARY.columns().forEach(column -> set(row, column.name(), measured.get(column.name())));
            summary.testMeasures().forEach((name, value) -> {
                if (SUMMARY.position(TEST + name) != null) {
                    set(row, TEST + name, value);
                }
            });
            DeliveredModel delivered = summary.delivered();
            set(row, CHOSEN_EPOCH, delivered == null ? null : (Double) delivered.epoch());
        }
        set(row, STATUS, status);
        set(row, REASON, reason);
        return row;
    }

    /** The column of this name. */
    public Column column(String name) {
        Integer position = schema.position(name);
        if (position == null) {
            throw new IllegalArgumentException("table batch has no column " + name);
        }
        return schema.columns().get(position);
    }

    private void set(Row row, String name, @Nullable Object value) {
        Column column = column(name);
        if (value instanceof Number number) {
            switch (column.type()) {
                case LONG -> row.set(column, number.longValue());
                case DOUBLE -> row.set(column, number.doubleValue());
                case STRING -> row.set(column, number.toString());
            }
        } else if (value instanceof String text && column.type() == Column.Type.STRING) {
            row.set(column, text);
        }
    }

    private static TableSchema summaryColumns() {
        TableSchema.Builder columns = TableSchema.named("summary");
        columns.strings(STATUS, "how the run ended; pending if it has not started, withdrawn after withdraw");
        columns.strings("algorithm", "algorithm");
        columns.longs("agents", "number of agents p");
        columns.longs("rounds", "rounds completed");
        columns.longs("steps", "local steps completed by each agent");
        columns.doubles("epochs", "passes over the training split");
        columns.doubles("train_loss", "mean of the agents' minibatch losses in the last logged round");
        columns.doubles("validation_loss", "loss of the delivered model on the validation split");
        columns.doubles(
                "validation_error",
                "misclassified fraction of the validation split, delivered model; 1 - R2 for regression");
        columns.doubles("test_loss", "loss of the delivered model on the test split");
        columns.doubles(
                "test_error", "misclassified fraction of the test split, delivered model; 1 - R2 for regression");
        columns.doubles("spread", "(1/p) sum_i |x^i - xbar|^2 at the end");
        columns.doubles("images_per_second", "1/s", "training examples of all agents per second of the rounds");
        columns.doubles("overhead_fraction", "share of the rounds' wall time outside the agents' compute");
        columns.doubles("evaluation_fraction", "share of the wall time spent evaluating models and probing gradients");
        columns.doubles("seconds", "s", "wall time of the run");
        columns.strings("quorum_sha256", "SHA-256 of the delivered model's parameters");
        columns.strings(REASON, "why the run ended early; empty for a run that is done");
        columns.doubles("mean_staleness", "mean staleness of all commits; asynchronous runs");
        columns.doubles("rms_staleness", "root mean square of the staleness");
        columns.longs("largest_staleness", "largest staleness");
        columns.doubles(
                "implicit_momentum",
                "momentum that asynchrony adds to the parameter server's updates, where it can be estimated");
        columns.doubles("implicit_momentum_error", "standard error of the implicit momentum");
        columns.doubles(TEST + "auc", "area under the ROC curve on the test split, for binary classification");
        columns.doubles(TEST + "rmse", "root mean square error of a regression on the test split, in the label's unit");
        columns.doubles(TEST + "mae", "mean absolute error of a regression on the test split, in the label's unit");
        columns.doubles(TEST + "r2", "R2 of a regression on the test split");
        columns.doubles(CHOSEN_EPOCH, "epoch of the delivered model, to which the validation and test metrics belong");
        columns.doubles(TEST + "roc_auc", "the same as test_auc, under the name that it has elsewhere");
        columns.doubles(TEST + "average_precision", "average precision on the test split, for binary classification");
        return columns.build();
    }
}
