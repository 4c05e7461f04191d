package org.quorumsgd.run;

/** {@code layers.csv}: one row per logged round and block of the parameter vector. A new column is one new line here. */
public final class LayersTable {
    private static final TableSchema.Builder COLUMNS = TableSchema.named("layers");

    public static final Column ROUND = COLUMNS.longs("round", "rounds completed since the run began");
    public static final Column BLOCK = COLUMNS.strings("block", "parameter tensor, such as layer 0's weights, 0_W");
    public static final Column PARAMETERS = COLUMNS.longs("parameters", "number of parameters in the tensor");
    public static final Column SPREAD =
            COLUMNS.doubles("spread", "(1/p) sum_i |x^i - xbar|^2 over the tensor; all tensors add up to the spread");

    public static final TableSchema SCHEMA = COLUMNS.build();

    private LayersTable() {}
}
