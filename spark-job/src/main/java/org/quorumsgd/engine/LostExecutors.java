package org.quorumsgd.engine;

import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.concurrent.locks.LockSupport;
import org.apache.spark.ExecutorAllocationClient;
import org.apache.spark.SparkContext;
import scala.Option;

/** What the driver knows about executors that are gone. */
public final class LostExecutors {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final int MOST_POLLS = 20;

    private LostExecutors() {}

    /** Returns whether an executor is dead or being killed. A decommissioned one still runs its tasks. */
    public static boolean isLost(SparkContext context, String executor) {
        return !context.isLocal()
                && context.schedulerBackend() instanceof ExecutorAllocationClient executors
                && !executors.isExecutorActive(executor)
                && !Decommissioning.isUnderWay(context, executor);
    }

    /** Returns a sentence with the cluster manager's reason, which may come a moment after the loss. */
    public static String describe(SparkContext context, String executor) {
        for (int poll = 0; poll < MOST_POLLS; poll++) {
            try {
                var summary = context.statusStore().executorSummary(executor);
                Option<String> reason = summary.removeReason();
                if (reason.isDefined()) {
                    return "Executor " + executor + " on " + summary.hostPort().replaceFirst(":\\d+$", "")
                            + " is lost ("
                            + reason.get().strip().lines().findFirst().orElse("") + ")";
                }
            } catch (NoSuchElementException forgotten) {
                break;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return "Executor " + executor + " is lost";
    }
}
