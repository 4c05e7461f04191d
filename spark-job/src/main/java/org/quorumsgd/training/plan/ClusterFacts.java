package org.quorumsgd.training.plan;

import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.platform.resources.DynamicAllocation;

/**
 * What the choices depend on in the cluster.
 *
 * @param planned the size at the maximum of dynamic allocation; without that, the present one
 * @param machines the executors that are asked for at the start, or the cores in local mode
 * @param assumption a line for the user if the maximum is a guess
 */
record ClusterFacts(
        ClusterSize now, ClusterSize planned, int machines, boolean isDynamic, Optional<String> assumption) {
    private static final int MOST_LOCAL_AGENTS = 8;

    /** @param running the task slots of each executor that has started */
    static ClusterFacts of(SparkConf conf, List<Integer> running) {
        return new ClusterFacts(
                ClusterSize.of(conf, running),
                ClusterSize.planned(conf, running),
                conf.get("spark.master", "local").matches("local(\\[.*)?")
                        ? Math.min(MOST_LOCAL_AGENTS, Runtime.getRuntime().availableProcessors())
                        : ClusterSize.askedExecutors(conf),
                DynamicAllocation.isEnabled(conf),
                DynamicAllocation.assumption(conf));
    }

    static ClusterFacts of(SparkContext context) {
        return of(context.getConf(), ClusterSize.running(context));
    }
}
