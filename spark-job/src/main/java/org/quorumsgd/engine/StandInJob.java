package org.quorumsgd.engine;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.Function;
import org.apache.spark.scheduler.ActiveJob;
import org.apache.spark.scheduler.DAGScheduler;
import org.apache.spark.scheduler.SparkListenerStageCompleted;
import org.apache.spark.scheduler.Stage;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * A Spark job that stays active for a whole training without holding a core. Spark cancels only active jobs and tells nobody otherwise,
 * so without it {@code cancelJobGroup} would be lost between two jobs of a training, and whenever its rounds are no jobs.
 *
 * <p>Spark has no public way to keep a job active without a running task. This job has two empty tasks. When the first has ended, the
 * second is marked as finished without being counted, so the scheduler ignores its result and waits. On {@link #close} it runs again.
 * Both changes are made in result handlers, which run on the scheduler's own thread.
 */
public final class StandInJob implements AutoCloseable {
    private static final long POLL_MILLIS = 50;
    private static final double SECONDS_TO_END = 1;

    private record Empty() implements Function<Integer, Integer> {
        @Override
        public Integer call(Integer task) {
            return task;
        }
    }

    private final JavaSparkContext context;
    private final DAGScheduler scheduler;
    private final JavaRDD<Integer> tasks;
    private final CompletableFuture<AgentJob<Integer>> job = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** The task that the job waits for, or -1. Only the scheduler's thread uses it. */
    private int withheld = -1;

    /**
     * Submits the job, in the job group and with the tags of this thread.
     *
     * @param cancelled is called if the job is cancelled
     */
    public StandInJob(JavaSparkContext context, Runnable cancelled) {
        this.context = context;
        this.scheduler = context.sc().dagScheduler();
        this.tasks = context.parallelize(List.of(0, 1), 2);
        job.complete(submit("quorum · training", List.of(0, 1), ended -> ifSupported(() -> withhold(1 - ended))));
        Thread watcher = new Thread(() -> watch(cancelled), "quorum-stand-in");
        watcher.setDaemon(true);
        watcher.start();
    }

    private AgentJob<Integer> submit(String description, List<Integer> partitions, Consumer<Integer> ended) {
        try (LocalProperties restored = LocalProperties.save(context)) {
            context.setJobDescription(description);
            return AgentJob.submit(context, tasks, partitions, new Empty(), ended);
        }
    }

    /** A vendor's Spark may have another scheduler. The training then goes on, and only its own jobs can be cancelled. */
    private static void ifSupported(Runnable change) {
        try {
            change.run();
        } catch (LinkageError e) {
            LoggerFactory.getLogger(StandInJob.class)
                    .warn("This Spark cannot cancel a training between its jobs: {}", e.toString());
        }
    }

    private void withhold(int task) {
        Option<ActiveJob> active = active();
        if (closed.getCount() > 0 && active.isDefined() && !active.get().finished()[task]) {
            withheld = task;
            active.get().finished()[task] = true;
            // Progress bars and dynamic allocation must not wait for the stage.
            Stage stage = active.get().finalStage();
            stage.latestInfo()
                    .completionTime_$eq(Option.<Object>apply(Instant.now().toEpochMilli()));
            context.sc().listenerBus().post(new SparkListenerStageCompleted(stage.latestInfo()));
        }
    }

    private void release() {
        Option<ActiveJob> active = active();
        if (withheld >= 0 && active.isDefined()) {
            active.get().finished()[withheld] = false;
            scheduler.runningStages().remove(active.get().finalStage());
            scheduler.failedStages().add(active.get().finalStage());
            scheduler.resubmitFailedStages();
        }
    }

    private Option<ActiveJob> active() {
        return scheduler.jobIdToActiveJob().get(job.join().id());
    }

    private void watch(Runnable cancelled) {
        try {
            while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                job.join().await(0);
            }
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            cancelled.run();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        if (!job.join().isCompleted() && !context.sc().isStopped()) {
            AgentJob<Integer> last =
                    submit("quorum · end of training", List.of(0), ended -> ifSupported(this::release));
            job.join().endWithin(SECONDS_TO_END); // other jobs may hold all cores
            last.endWithin(0);
        }
    }
}
