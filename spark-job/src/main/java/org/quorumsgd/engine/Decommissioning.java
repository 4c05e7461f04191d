package org.quorumsgd.engine;

import org.apache.spark.ExecutorAllocationClient;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;

/** What the driver knows about executors that have been told to leave. Spark posts no event for that. */
public final class Decommissioning {
    private Decommissioning() {}

    static boolean isEnabled(SparkConf conf) {
        return conf.getBoolean("spark.decommission.enabled", false);
    }

    /** Returns whether an executor is leaving or gone. A decommissioned one exits right after its last task, and Spark then forgets why. */
    public static boolean hasBegun(SparkContext context, String executor) {
        return isEnabled(context.conf())
                && context.schedulerBackend() instanceof ExecutorAllocationClient executors
                && !executors.isExecutorActive(executor);
    }

    /** Returns whether an executor gets no new tasks, but still runs those that it has. */
    static boolean isUnderWay(SparkContext context, String executor) {
        return context.taskScheduler().getExecutorDecommissionState(executor).isDefined();
    }
}
