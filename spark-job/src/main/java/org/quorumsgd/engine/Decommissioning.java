package org.quorumsgd.engine;

import java.util.Optional;
import org.apache.spark.ExecutorAllocationClient;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.rpc.RpcEndpointRef;
import org.apache.spark.scheduler.cluster.CoarseGrainedClusterMessages.IsExecutorAlive;
import org.apache.spark.scheduler.cluster.CoarseGrainedSchedulerBackend;
import org.apache.spark.util.RpcUtils;
import org.slf4j.LoggerFactory;
import scala.reflect.ClassTag$;

/** What the driver knows about executors that have been told to leave. Spark posts no event for that. */
public final class Decommissioning {
    private Decommissioning() {}

    private static boolean isEnabled(SparkConf conf) {
        return conf.getBoolean("spark.decommission.enabled", false);
    }

    /** Returns a warning if decommissioning is enabled but Spark will not announce it (SPARK-39018). */
    public static Optional<String> warning(SparkConf conf) {
        return isEnabled(conf)
                        && conf.get("spark.master", "").equals("yarn")
                        && conf.getBoolean("spark.shuffle.service.enabled", false)
                ? Optional.of(
                        "With spark.shuffle.service.enabled = true, Spark on YARN does not announce that a node is decommissioned,"
                                + " so no checkpoint is written before its executors leave")
                : Optional.empty();
    }

    /** Returns whether an executor is leaving or gone. A decommissioned one exits right after its last task, and Spark then forgets why. */
    public static boolean hasBegun(SparkContext context, String executor) {
        return isEnabled(context.conf())
                && context.schedulerBackend() instanceof ExecutorAllocationClient executors
                && !executors.isExecutorActive(executor);
    }

    /** Returns the same for the executor that calls it. It asks Spark's own scheduler, because the application of a {@code fit} has no plugin to ask. */
    static boolean hasBegunHere() {
        SparkEnv env = SparkEnv.get();
        if (!isEnabled(env.conf())) {
            return false;
        }
        try {
            RpcEndpointRef scheduler =
                    RpcUtils.makeDriverRef(CoarseGrainedSchedulerBackend.ENDPOINT_NAME(), env.conf(), env.rpcEnv());
            return Boolean.FALSE.equals(
                    scheduler.askSync(new IsExecutorAlive(env.executorId()), ClassTag$.MODULE$.Any()));
        } catch (Exception
                | LinkageError e) { // local mode has no such scheduler, and a vendor's Spark may have another
            LoggerFactory.getLogger(Decommissioning.class).debug("The scheduler does not answer", e);
            return false;
        }
    }

    /** Returns whether an executor gets no new tasks, but still runs those that it has. */
    public static boolean isUnderWay(SparkContext context, String executor) {
        return context.taskScheduler().getExecutorDecommissionState(executor).isDefined();
    }
}
