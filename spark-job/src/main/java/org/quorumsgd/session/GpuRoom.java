package org.quorumsgd.session;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.Placement;
import org.quorumsgd.resources.ClusterSize;
import org.quorumsgd.sharding.Residents;
import org.slf4j.LoggerFactory;

/** Holds a sharded run back until its agents fit into the GPUs of the executors that there are. */
final class GpuRoom {
    private static final Duration POLL = Duration.ofMillis(200);

    private GpuRoom() {}

    /**
     * @param agentsEach that fit into one executor
     * @throws InvalidInputException if the application has not asked for enough executors, or they do not come in time
     */
    static void await(JavaSparkContext context, int agents, int agentsEach, Residents residents) {
        int needed = (agents + agentsEach - 1) / agentsEach;
        String why = "the GPU memory of one holds only " + agentsEach + " of the " + agents + " agents";
        int asked = ClusterSize.of(context.sc()).executors();
        if (!residents.hasRestarted()
                && asked < needed
                && context.sc().executorAllocationManager().isEmpty()) {
            throw tooFew(asked, needed + ", because " + why + "; or lower agents or micro_batch_size");
        }
        long begin = System.nanoTime();
        long limit = limitSeconds(context);
        for (boolean isFirst = true; ; isFirst = false) {
            int present = Placement.executors(context);
            if (present >= needed) {
                residents.insistOnHomes();
                return;
            }
            if (isFirst) {
                LoggerFactory.getLogger(GpuRoom.class).warn("The run waits for {} executors, because {}", needed, why);
            }
            if (limit > 0 && System.nanoTime() - begin > limit * 1e9) {
                throw tooFew(present, needed + " within " + SparkApplication.EXECUTOR_TIMEOUT + ", because " + why);
            }
            if (residents.isStopped()
                    || Thread.currentThread().isInterrupted()
                    || context.sc().isStopped()) {
                throw new CancellationException("The wait for executors was interrupted");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** A fit may have it in its session. */
    private static long limitSeconds(JavaSparkContext context) {
        String key = SparkApplication.EXECUTOR_TIMEOUT;
        SparkConf conf = context.getConf();
        SparkSession session = SparkSession.builder().sparkContext(context.sc()).getOrCreate();
        return ExecutorTimeout.seconds(conf.set(key, session.conf().get(key, conf.get(key, "0"))));
    }

    private static InvalidInputException tooFew(int executors, String expected) {
        return InvalidInputException.of("Invalid number of executors: " + executors + " (expected " + expected + ")");
    }
}
