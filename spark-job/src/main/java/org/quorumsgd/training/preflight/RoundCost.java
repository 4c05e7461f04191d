package org.quorumsgd.training.preflight;

import org.apache.spark.SparkConf;
import org.quorumsgd.config.Keys;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.Workload;

/**
 * The estimated cost of a round, from the measurements in benchmarks/README.md. It counts whole vectors, so the bytes are an upper bound
 * if agents send only what they changed.
 *
 * @param driverSeconds how much longer it takes through the driver than sharded
 * @param computeSeconds what one agent computes; NaN if that is not known
 */
record RoundCost(double driverSeconds, double computeSeconds) {
    private static final double JOB_SECONDS = 0.03;
    private static final double TASK_SECONDS = 0.008;
    private static final double BYTE_SECONDS = 3.5e-9;

    /** A smaller gain is not worth a restart of all agents whenever an executor is lost. */
    private static final double LEAST_SECONDS = 0.1;

    private static final double LEAST_SHARE = 0.1;

    /** A guess at how many cores a GPU replaces. The time of a PyTorch model was measured on its device. */
    private static final double CORES_OF_A_GPU = 100;

    static RoundCost of(Experiment experiment, SparkConf conf) {
        int agents = experiment.agents();
        boolean isGuessed = GrantedCompute.of(conf).gpus() > 0
                && experiment.configuration().value(Keys.MODEL_PYTHON).isEmpty();
        return new RoundCost(
                JOB_SECONDS + agents * (TASK_SECONDS + BYTE_SECONDS * experiment.bytesOfAnAgent()),
                experiment.multiplyAddsOfRound()
                        / agents
                        / Workload.MULTIPLY_ADDS_PER_SECOND
                        / (isGuessed ? CORES_OF_A_GPU : 1));
    }

    boolean favoursShards() {
        return driverSeconds >= LEAST_SECONDS && driverSeconds >= LEAST_SHARE * computeSeconds;
    }

    String text() {
        return "the driver would add about " + Math.round(1000 * driverSeconds) + " ms to the "
                + Math.round(1000 * computeSeconds) + " ms that a round computes";
    }
}
