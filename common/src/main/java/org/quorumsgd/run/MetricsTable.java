package org.quorumsgd.run;

/** {@code metrics.csv}: one row per logged round and number that a PyTorch model or a user's rule computes for itself. */
public final class MetricsTable {
    private static final TableSchema.Builder COLUMNS = TableSchema.named("metrics");

    public static final Column ROUND = COLUMNS.longs("round", "rounds completed since the run began");
    public static final Column NAME = COLUMNS.strings(
            "name",
            "train_ or validation_, followed by the name of a part of the loss or of a metric; or rule_, followed by that of a rule's number");
    public static final Column VALUE =
            COLUMNS.doubles("value", "mean over the round's steps of all agents, or over the validation rows");

    public static final TableSchema SCHEMA = COLUMNS.build();

    private MetricsTable() {}
}
