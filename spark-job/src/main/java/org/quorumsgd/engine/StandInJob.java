package org.quorumsgd.engine;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.lang3.ArrayUtils;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.JavaSparkStatusTracker;

/**
 * A Spark job that stands for training in the driver of a local master. Spark cancels only jobs that are running and tells nobody
 * otherwise, so without this job {@code cancelJobGroup} could not stop such training.
 *
 * <p>Its one task only waits. When tasks of another job need the core, a successor queues behind them and the task ends.
 */
public final class StandInJob implements AutoCloseable {
    private static final long POLL_MILLIS = 100;
    private static final double SECONDS_TO_END = 1;
    private static final String TAG = "quorum-stand-in";
    private static final AtomicLong IDS = new AtomicLong();

    /** The tasks that have not been told to end. With a local master, they run in this JVM. */
    private static final Map<Long, Gate> GATES = new ConcurrentHashMap<>();

    private record Gate(AtomicBoolean reached, CountDownLatch opened) {}

    private record Turn(long id, Gate gate, AgentJob<Integer> job) {
        void end() {
            GATES.remove(id);
            gate.opened.countDown();
        }
    }

    private record Wait(long id) implements org.apache.spark.api.java.function.Function<Integer, Integer> {
        @Override
        public Integer call(Integer only) throws InterruptedException {
            Gate gate = GATES.get(id);
            if (gate != null) {
                gate.reached.set(true);
                gate.opened.await();
            }
            return only;
        }
    }

    private final JavaSparkContext context;
    private final JavaRDD<Integer> one;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread watcher;

    /**
     * Submits the job, in the job group and with the tags of this thread.
     *
     * @param cancelled is called if the job is cancelled
     */
    public StandInJob(JavaSparkContext context, String runName, Runnable cancelled) {
        this.context = context;
        this.one = context.parallelize(List.of(0), 1);
        try (LocalProperties restored = LocalProperties.save(context)) {
            context.setJobDescription("quorum " + runName + " · training in the driver");
            context.addJobTag(TAG);
            Turn first = submit();
            this.watcher = new Thread(() -> watch(first, cancelled), "quorum-stand-in"); // inherits the properties
        }
        watcher.setDaemon(true);
        watcher.start();
    }

    private Turn submit() {
        long id = IDS.incrementAndGet();
        Gate gate = new Gate(new AtomicBoolean(), new CountDownLatch(1));
        GATES.put(id, gate);
        return new Turn(id, gate, AgentJob.submit(context, one, List.of(0), new Wait(id)));
    }

    private void watch(Turn first, Runnable cancelled) {
        Turn current = first;
        try {
            while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS) && !current.job.await(0)) {
                if (current.gate.reached.get() && othersWait()) {
                    Turn before = current;
                    current = submit();
                    before.end();
                    before.job.await(SECONDS_TO_END);
                }
            }
            current.end();
            current.job.await(SECONDS_TO_END);
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            cancelled.run();
        } finally {
            current.end();
        }
    }

    /** Returns whether a job that is not a stand-in has tasks that have not started. */
    private boolean othersWait() {
        JavaSparkStatusTracker status = context.statusTracker();
        int[] standIns = context.sc().statusTracker().getJobIdsForTag(TAG);
        return Arrays.stream(status.getActiveJobIds())
                .filter(job -> !ArrayUtils.contains(standIns, job))
                .mapToObj(status::getJobInfo)
                .filter(Objects::nonNull)
                .flatMapToInt(job -> Arrays.stream(job.stageIds()))
                .mapToObj(status::getStageInfo)
                .filter(stage -> stage != null && stage.submissionTime() > 0)
                .anyMatch(stage -> stage.numActiveTasks() + stage.numCompletedTasks() < stage.numTasks());
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            watcher.join(); // an application that ends before the task would log its failure
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
