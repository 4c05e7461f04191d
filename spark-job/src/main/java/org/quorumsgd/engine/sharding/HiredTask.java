package org.quorumsgd.engine.sharding;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.TaskSchedulerImpl;
import org.quorumsgd.engine.AgentJob;
import org.quorumsgd.engine.Decommissioning;
import org.quorumsgd.engine.LostExecutors;

/** The driver's hold on one {@link StandingTask}: it submits jobs until the task runs on the right executor, and ends it. */
final class HiredTask {
    private static final double LONGEST_PAUSE_NANOS = 1e9;

    final Mailbox mailbox;
    final StandingTask task;
    final long since = System.nanoTime();

    private final SparkContext context;
    private final Function<StandingTask, AgentJob<Integer>> submission;
    private final Predicate<String> isAwaited;
    private AgentJob<Integer> job;

    /** @param isAwaited whether it waits for an executor, as long as that takes tasks */
    HiredTask(
            SparkContext context,
            Mailbox mailbox,
            StandingTask task,
            Predicate<String> isAwaited,
            Function<StandingTask, AgentJob<Integer>> submission) {
        this.context = context;
        this.mailbox = mailbox;
        this.task = task;
        this.isAwaited = isAwaited;
        this.submission = submission;
        this.job = submit();
    }

    private AgentJob<Integer> submit() {
        boolean waits = isAwaited.test(task.home())
                && !LostExecutors.isLost(context, task.home())
                && !Decommissioning.isUnderWay(context, task.home());
        return submission.apply(waits ? task : new StandingTask(task.endpoint(), task.mailbox(), ""));
    }

    AgentJob<Integer> job() {
        return job;
    }

    /**
     * Fails if its job has failed, and submits another if that has ended without the answer. Mostly it has then run on a wrong executor, which
     * without {@code spark.locality.wait} happens at once, so the pauses grow.
     */
    void keepGoing(BooleanSupplier hasAnswered) {
        // Waiting also releases a task whose executor is gone. The answer may arrive meanwhile.
        if (!hasAnswered.getAsBoolean() && job.await(0) && !hasAnswered.getAsBoolean()) {
            MissedExecutors.add(mailbox);
            long now = System.nanoTime();
            if (now - job.submitted() >= Math.min(LONGEST_PAUSE_NANOS, (now - since) / 4.0)) {
                job = submit();
            }
        }
    }

    /** Interrupts the task, also if it has outlasted its job. */
    void abort() {
        if (!context.isStopped()) {
            job.cancel();
            running().forEach(attempt -> context.killTaskAttempt(attempt, true, "its run has given it up"));
        }
    }

    boolean isAtWork() {
        return !running().isEmpty();
    }

    private List<Long> running() {
        return context.taskScheduler() instanceof TaskSchedulerImpl scheduler
                ? mailbox.attempts.stream()
                        .filter(scheduler.taskIdToTaskSetManager()::containsKey)
                        .toList()
                : List.of();
    }
}
