package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;

/** What can be measured inside quorum.jar, and in which unit. */
public enum ContenderKind {
    /** Images per second of the whole Spark job. */
    JOB,
    /** Milliseconds of a round beyond its slowest agent's compute. */
    OVERHEAD,
    /** Milliseconds of a round. */
    ROUND,
    /** Milliseconds of a round beyond the agents' steps, at several sizes. */
    EXCHANGE,
    /** Live heap of the driver beyond Spark's own, in parameter vectors. */
    HEAP,
    /** Blocks in the storage of the driver's Spark, in parameter vectors. */
    STORAGE,
    /** Milliseconds of a Spark job that does nothing. */
    EMPTY_JOB,
    /** Milliseconds of the driver's own work in a round. */
    DRIVER,
    /** The same in a round that is logged. */
    LOGGED_DRIVER,
    /** Images per second of the bare gradient loop. */
    BARE_LOOP,
    /** Images per second of the job that applies a model. */
    SCORE,
    /** Images per second of the bare forward pass. */
    FORWARD_PASS,
    /** Gigaflops of large matrix products. */
    MATRIX_PRODUCT,
    /** Gigabytes per second of copying arrays larger than any cache. */
    STREAM_COPY,
    /** Million updates of agents per second of simulations in threads. */
    SIMULATIONS,
    /** Seconds for 1e9 updates of agents in a Spark job. */
    SIMULATION_JOB,
    /** Of these seconds to train on images. */
    WHOLE_RUN,
    ORACLE,
    ORACLE_OF_LAYERS,
    IMAGE_PERCEPTRON,
    /** Of these seconds to train on a table, or the error. */
    QUORUM,
    PERCEPTRON,
    LOGISTIC_REGRESSION,
    BOOSTED_TREES,
    /** Seconds to apply the table preset to a table. */
    TRANSFORM;

    /** What {@code bench} writes behind {@code quorum} to start a contender. */
    List<String> arguments(List<String> settings, String... options) {
        List<String> arguments = new ArrayList<>(List.of("contender", name()));
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        arguments.addAll(List.of(options));
        return arguments;
    }
}
