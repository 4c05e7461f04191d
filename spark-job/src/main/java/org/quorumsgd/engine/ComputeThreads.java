package org.quorumsgd.engine;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext$;
import org.apache.spark.SparkEnv;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.resources.TaskCpus;

/**
 * The threads of this JVM on which objectives compute, as many as Spark runs tasks here at once: gradients that are begun early
 * take no core that was not granted. A program that ends one Spark application and begins another in the same JVM gets new ones: what
 * is still at work for the first holds up nothing of the second.
 */
public final class ComputeThreads {
    private static final int IDLE_SECONDS = 60;

    private static @Nullable ComputeThreads current;

    private final SparkEnv env;
    private final Executor pool;
    private final FairShares shares;

    private ComputeThreads(SparkEnv env) {
        this.env = env;
        this.pool = pool(taskSlots(env.conf(), Runtime.getRuntime().availableProcessors()));
        this.shares = new FairShares(pool);
    }

    /** Of the Spark application that runs in this JVM now. */
    public static Executor executor() {
        return current().pool;
    }

    /** The same for a run whose agents all live here. */
    static Executor ofRun() {
        return current().shares.join();
    }

    private static synchronized ComputeThreads current() {
        SparkEnv env = SparkEnv.get();
        if (current == null || current.env != env) {
            current = new ComputeThreads(env);
        }
        return current;
    }

    /** Its threads end by themselves once they are idle. */
    private static Executor pool(int threads) {
        AtomicInteger made = new AtomicInteger();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                    Thread thread = new Thread(work, "quorum-compute-" + made.getAndIncrement());
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Where nobody says how many cores an executor has, a standalone worker gives it all, YARN and Kubernetes one. */
    public static int taskSlots(SparkConf conf, int processors) {
        String master = conf.get("spark.master", "");
        int local = SparkContext$.MODULE$.numDriverCores(master);
        int unsaid = master.startsWith("yarn") || master.startsWith("k8s:") ? 1 : processors;
        int cores = local > 0 ? local : conf.getInt("spark.executor.cores", unsaid);
        return TaskCpus.of(conf).tasksOn(cores);
    }
}
