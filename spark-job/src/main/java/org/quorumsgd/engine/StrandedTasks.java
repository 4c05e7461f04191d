package org.quorumsgd.engine;

import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.IntSupplier;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.ExecutorCacheTaskLocation;
import org.apache.spark.scheduler.TaskLocation;
import org.apache.spark.scheduler.TaskSchedulerImpl;
import org.apache.spark.scheduler.TaskSetManager;
import org.quorumsgd.platform.compat.Seqs;
import org.slf4j.LoggerFactory;
import scala.collection.mutable.ArrayBuffer;

/**
 * Tasks that wait for an executor that is gone or leaving. Spark would let them wait for {@code spark.locality.wait} at each level of locality.
 * It has no public way to change a task's preference, so they are added to the scheduler's queue of every other executor. Its queue of tasks
 * without a preference would also let the job's other tasks move within their hosts.
 */
final class StrandedTasks {
    private static final double POLL_SECONDS = 1;

    private final SparkContext context;
    private final IntSupplier job;
    private volatile long lastLook = System.nanoTime();

    /** @param job gives Spark's number of the job whose tasks are watched */
    StrandedTasks(SparkContext context, IntSupplier job) {
        this.context = context;
        this.job = job;
    }

    /**
     * Waits for the job, releases its stranded tasks about once a second, and returns whether it has ended.
     *
     * @param endsWithin waits for at most the given seconds
     */
    boolean releaseDuring(double seconds, DoublePredicate endsWithin) {
        double left = seconds;
        while (!endsWithin.test(Math.min(left, POLL_SECONDS))) {
            if ((System.nanoTime() - lastLook) * 1e-9 >= POLL_SECONDS) {
                lastLook = System.nanoTime();
                release();
            }
            left -= POLL_SECONDS;
            if (left <= 0) {
                return false;
            }
        }
        return true;
    }

    /** Lets them run anywhere. Tasks that wait for a busy executor keep waiting. */
    private void release() {
        try {
            if (context.taskScheduler() instanceof TaskSchedulerImpl scheduler && release(scheduler, job.getAsInt())) {
                scheduler.backend().reviveOffers();
            }
        } catch (LinkageError e) { // a vendor's Spark may have another scheduler
            LoggerFactory.getLogger(StrandedTasks.class)
                    .debug("Tasks of lost executors wait for spark.locality.wait", e);
        }
    }

    private static boolean release(TaskSchedulerImpl scheduler, int job) {
        boolean released = false;
        synchronized (scheduler) {
            for (TaskSetManager stage :
                    Seqs.list(scheduler.rootPool().getSortedTaskSetQueue().toList())) {
                if (stage.priority() != job) { // the priority is the number of the job
                    continue;
                }
                for (int task = 0; task < stage.numTasks(); task++) {
                    if (isStranded(scheduler, stage, task) && offerToAll(scheduler, stage, task)) {
                        stage.recomputeLocality();
                        released = true;
                    }
                }
            }
        }
        return released;
    }

    /** Returns whether the task is new to any executor. */
    private static boolean offerToAll(TaskSchedulerImpl scheduler, TaskSetManager stage, int task) {
        boolean added = false;
        for (String executor :
                Seqs.list(scheduler.runningTasksByExecutors().keys().toList())) {
            if (takesTasks(scheduler, executor)) {
                ArrayBuffer<Object> queue =
                        stage.pendingTasks().forExecutor().getOrElseUpdate(executor, ArrayBuffer::new);
                if (!queue.contains(task)) {
                    queue.$plus$eq$colon(task); // Spark takes from the end, so the executor's own tasks go first
                    added = true;
                }
            }
        }
        return added;
    }

    private static boolean isStranded(TaskSchedulerImpl scheduler, TaskSetManager stage, int task) {
        if (stage.successful()[task]
                || stage.copiesRunning()[task] > 0
                || stage.pendingTasks().noPrefs().contains(task)) {
            return false;
        }
        List<TaskLocation> preferred =
                Seqs.list(stage.tasks()[task].preferredLocations().toList());
        return preferred.stream()
                .allMatch(location ->
                        location instanceof ExecutorCacheTaskLocation at && !takesTasks(scheduler, at.executorId()));
    }

    private static boolean takesTasks(TaskSchedulerImpl scheduler, String executor) {
        return scheduler.isExecutorAlive(executor)
                && scheduler.getExecutorDecommissionState(executor).isEmpty();
    }
}
