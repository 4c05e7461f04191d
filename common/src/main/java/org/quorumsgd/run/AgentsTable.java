package org.quorumsgd.run;

/** {@code agents.csv}: one row per logged round and agent. A new column is one new line here. */
public final class AgentsTable {
    private static final TableSchema.Builder COLUMNS = TableSchema.named("agents");

    public static final Column ROUND = COLUMNS.longs("round", "rounds completed since the run began");
    public static final Column AGENT = COLUMNS.longs("agent", "the agent's number, from 0");
    public static final Column HOST = COLUMNS.strings("host", "host of the executor that ran the agent");
    public static final Column TRAIN_LOSS =
            COLUMNS.doubles("train_loss", "mean of the agent's minibatch losses in this round");
    public static final Column VALIDATION_LOSS =
            COLUMNS.doubles("validation_loss", "loss of the agent's own model on the validation split");
    public static final Column DISTANCE_TO_CENTER =
            COLUMNS.doubles("distance_to_center", "|x^i - xbar|, distance of the agent from the centre of mass");
    public static final Column LEARNING_RATE = COLUMNS.doubles("learning_rate", "learning rate eta of the agent");
    public static final Column STALENESS = COLUMNS.longs(
            "staleness",
            "age in rounds of the quorum variable that the agent used, above 0 if an earlier report replaced a late one; in asynchronous"
                    + " runs, the number of other commits between the agent's last pull and commit");
    public static final Column STEP_SECONDS =
            COLUMNS.doubles("step_seconds", "s", "the agent's compute time per local step");
    public static final Column GRADIENT_NORM =
            COLUMNS.doubles("gradient_norm", "mean over local steps of the norm of the agent's minibatch gradient");

    public static final Column COUPLING_GAIN = COLUMNS.doubles(
            "coupling_gain", "gain k^j of the agent, its weight in the common signal, before coupling.beta-limit");

    public static final Column EXECUTOR = COLUMNS.strings("executor", "Spark's ID of the executor that ran the agent");
    public static final Column DEVICE =
            COLUMNS.strings("device", "device that the agent computed on: cpu, or a GPU and its memory");

    public static final TableSchema SCHEMA = COLUMNS.build();

    private AgentsTable() {}
}
