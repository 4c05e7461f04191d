package org.quorumsgd.training.session;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.spark.SparkContext;
import org.quorumsgd.platform.resources.ClusterSize;

/** Ends the wait of jobs that have been too long without any executor. Spark itself would wait for ever. */
final class ExecutorTimeout implements AutoCloseable {
    private static final String KEY = SparkApplication.EXECUTOR_TIMEOUT;

    private final SparkContext context;
    private final long limitSeconds;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "quorum-executor-timeout");
        thread.setDaemon(true);
        return thread;
    });
    private final Runnable expired;
    private long waitedSeconds;

    /** Cancels all jobs then. */
    ExecutorTimeout(SparkContext context, long limitSeconds) {
        this(context, limitSeconds, context.conf().get(KEY, ""), why -> {
            for (int job : context.statusTracker().getActiveJobIds()) {
                context.cancelJob(job, "because " + why);
            }
        });
    }

    /**
     * @param limitSeconds 0 for none
     * @param stated the limit as the user wrote it
     * @param expired is told the cause, every second from then on
     */
    @SuppressWarnings("FutureReturnValueIgnored") // it ends with the clock
    ExecutorTimeout(SparkContext context, long limitSeconds, String stated, Consumer<String> expired) {
        this.expired = () -> expired.accept("no executor has started within " + KEY + " = " + stated
                + ". Check the executors' image, their size, and the queue or quota");
        this.context = context;
        this.limitSeconds = limitSeconds;
        if (limitSeconds > 0 && !context.isLocal()) {
            clock.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
        }
    }

    private void look() {
        int[] jobs = context.statusTracker().getActiveJobIds();
        if (!ClusterSize.running(context).isEmpty()) {
            waitedSeconds = 0;
        } else if (jobs.length > 0 && ++waitedSeconds >= limitSeconds) {
            expired.run();
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
