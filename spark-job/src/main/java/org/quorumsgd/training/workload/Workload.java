package org.quorumsgd.training.workload;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.saved.ModelFamily;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;
import org.quorumsgd.store.RunDirectory;

/** What the agents of a run train on, as far as it is known and checked without reading the data. */
public interface Workload {
    /** The multiply-adds of the forward pass that one core trains on in a second. */
    double MULTIPLY_ADDS_PER_SECOND = 6e9;

    /**
     * What the key {@code problem} names.
     *
     * @throws InvalidInputException with every problem of data and model
     */
    static Workload prepare(Configuration given, org.apache.hadoop.conf.Configuration hadoop) {
        return prepare(given, hadoop, Optional.empty(), Optional.empty());
    }

    /**
     * Does the same for a run that may have recorded how it prepares its table.
     *
     * @param scratch where executors may already write the rows for training
     */
    static Workload prepare(
            Configuration given,
            org.apache.hadoop.conf.Configuration hadoop,
            Optional<RecordedTable> recorded,
            Optional<String> scratch) {
        Configuration configuration = given.withRuleLoaded();
        if (configuration.value(Keys.PROBLEM) == ProblemName.IMAGES
                && configuration.value(Keys.MODEL_PYTHON).isPresent()) {
            return PythonPreparation.prepare(configuration, hadoop, recorded, scratch);
        }
        return switch (configuration.value(Keys.PROBLEM)) {
            case IMAGES -> {
                ModelFamily.of(configuration).requireBackend(configuration);
                yield configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE
                        ? TableWorkload.prepare(configuration, hadoop, recorded)
                        : ImageWorkload.prepare(configuration, hadoop);
            }
            case QUADRATIC -> new QuadraticWorkload(configuration);
            case SIMULATION ->
                throw InvalidInputException.of(
                        "Invalid problem: simulation (expected images or quadratic, except in simulate, train, batch and check)");
        };
    }

    /** Returns the configuration with the values that were chosen for these data and this model. */
    Configuration configuration();

    /** Returns the number of trainable parameters. */
    int parameters();

    /** Examples in one epoch. */
    long examplesPerEpoch();

    /** Returns whether there is anything to compute a validation loss on. */
    default boolean hasValidationData() {
        return true;
    }

    /** Returns the rule by which rows are held out. Images have one only if a column splits them. */
    default Optional<SplitRule> split() {
        return Optional.empty();
    }

    /** Returns the checksums of a table, by their names in {@link Manifest#dataChecksums}. */
    default Map<String, String> dataChecksums() {
        return Map.of();
    }

    /** Returns the entries of {@link Manifest#dataSha256} if the data are a table, which need not be loaded for that. Its own is the first. */
    default Map<String, String> tableSha256() {
        return Map.of();
    }

    /** Returns the rows of a table with the part that each is in. Images have none. */
    default Optional<AssignedRows> assignedRows(SparkSession session) {
        return Optional.empty();
    }

    /** Returns where a steered run takes no plain mean of the agents. */
    default Merging merging() {
        return Merging.MEAN;
    }

    default OwnOptimiser optimiser() {
        return OwnOptimiser.NONE;
    }

    /** Returns the column that gives the examples a time, if they keep one. */
    default Optional<TimeColumn> time() {
        return Optional.empty();
    }

    /** Model, data and their sizes, as a part of a sentence. */
    String description();

    /** Returns how the columns of a table are treated, one line for each kind. */
    default List<String> columnTreatments() {
        return List.of();
    }

    /** What {@code check} tells of this kind of workload alone, name to value. */
    default Map<String, String> preflight() {
        return Map.of();
    }

    /** What is allowed but was hardly meant, one line each. */
    default List<String> warnings() {
        return List.of();
    }

    /** For what a new run is refused, one line each, though one that has begun goes on. */
    default List<String> doubts() {
        return List.of();
    }

    /**
     * Reads all the data here, to find what is wrong with them.
     *
     * @throws InvalidInputException with every problem
     */
    default void verify() {}

    /** What an agent takes where it lives. */
    MemoryEstimate agentMemory();

    /** Returns what its Python workers need, if it has any. */
    default Optional<WorkerNeeds> workers() {
        return Optional.empty();
    }

    /** Multiplications with an addition each on one example's way through the model; NaN where nobody knows. */
    double multiplyAdds();

    /** What computes the gradients in this JVM: {@code cpu}, or a GPU and its memory. */
    String device();

    /** Returns the versions of what computes the gradients outside the JVM, by name. */
    default Map<String, String> versions() {
        return Map.of();
    }

    /** Returns the entries that the model adds to {@link Manifest#computing}. */
    default Map<String, String> computing() {
        return Map.of();
    }

    static String nondeterminismWarning(String operator) {
        return "The result is not bit-exact, because the operator " + operator
                + " has no deterministic form on this GPU. Stating python.reproducible = true refuses such a model";
    }

    /** Makes ready what computes the gradients in this JVM and tells in lines what that is; none for plain Java. */
    List<Notice> enable();

    /**
     * Looks at all the data.
     *
     * @param scratch name of a directory that all machines see and that is removed after the run; nobody has made it
     * @throws InvalidInputException with every problem of the data
     */
    LoadedWorkload load(JavaSparkContext context, String scratch);

    /**
     * The same by this JVM alone. Rows of a table are dealt by Spark only.
     *
     * @throws InvalidInputException with every problem of the data
     */
    default LoadedWorkload loadHere() {
        throw new UnsupportedOperationException(description());
    }

    /**
     * Checks and completes the saved model of a finished run, once its agents have ended. Returns lines for the user.
     *
     * @param step the local steps that have led to that model
     */
    default List<Notice> deliver(LoadedWorkload loaded, RunDirectory directory, EvaluationSums validation, long step)
            throws IOException {
        return List.of();
    }

    /** @throws InvalidInputException if other libraries would give another result than in the run that is resumed or replayed */
    default void checkVersions(Manifest manifest) {}

    /** Records what the user's own code computes. */
    default void recordFunctions(RunDirectory run) throws IOException {}

    /** @throws InvalidInputException if the run has recorded other functions for the same rows */
    default void checkFunctions(RunDirectory run) throws IOException {}

    /** Returns false if it is known that there are no test examples, so that no model is sent to the agents for them. */
    default boolean hasTestData() {
        return true;
    }

    /** Returns whether the model reports numbers of its own, which the run then keeps in {@code metrics.csv}. */
    default boolean hasOwnMetrics() {
        return false;
    }

    /** Returns whether some of them come from {@link org.quorumsgd.agent.Objective#ownMetrics}. */
    default boolean computesMetrics() {
        return false;
    }

    /** Estimates the driver's heap for the categories of a table. */
    default double vocabularyBytes() {
        return 0;
    }
}
