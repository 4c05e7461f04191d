package org.quorumsgd.session;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.spark.scheduler.JobFailed;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerJobEnd;
import org.apache.spark.scheduler.SparkListenerJobStart;

/** Notices that a user has cancelled a job with a given tag, also if the engine would recover from the loss of that job. */
final class CancelledJobs extends SparkListener {
    /** How Spark reports a cancellation by group, by tag or of all jobs; the engine cancels its own jobs by their ids. */
    private static final Pattern BY_USER = Pattern.compile("cancelled job (group|tag)|cancellation of all jobs");

    private final String tag;
    private final Runnable cancelled;
    private final Set<Integer> running = new HashSet<>();

    CancelledJobs(String tag, Runnable cancelled) {
        this.tag = tag;
        this.cancelled = cancelled;
    }

    static boolean isCancellation(Throwable failure) {
        return BY_USER.matcher(String.valueOf(failure.getMessage())).find();
    }

    @Override
    public void onJobStart(SparkListenerJobStart start) {
        if (start.properties() != null
                && start.properties().getProperty("spark.job.tags", "").contains(tag)) {
            running.add(start.jobId());
        }
    }

    @Override
    public void onJobEnd(SparkListenerJobEnd end) {
        if (running.remove(end.jobId())
                && end.jobResult() instanceof JobFailed failed
                && isCancellation(failed.exception())) {
            cancelled.run();
        }
    }
}
