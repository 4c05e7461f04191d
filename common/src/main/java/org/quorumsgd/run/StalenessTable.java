package org.quorumsgd.run;

/** {@code staleness.csv}: one row an agent and staleness that occurred, of runs on a clock; the histogram of all its commits. */
public final class StalenessTable {
    private static final TableSchema.Builder COLUMNS = TableSchema.named("staleness");

    public static final Column AGENT = COLUMNS.longs("agent", "the agent that committed, from 0");
    public static final Column STALENESS = COLUMNS.longs(
            "staleness",
            "number of other commits since the agent's pull; dasgd: existing gradients that the model lacked when this one was computed");
    public static final Column COMMITS =
            COLUMNS.longs("commits", "number of the agent's commits with this staleness; dasgd: number of gradients");

    public static final TableSchema SCHEMA = COLUMNS.build();

    private StalenessTable() {}
}
