package org.quorumsgd.training.session;

import java.util.HashSet;
import java.util.Set;
import org.apache.spark.scheduler.JobFailed;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerJobEnd;
import org.apache.spark.scheduler.SparkListenerJobStart;
import org.quorumsgd.engine.Cancellation;

/** Notices that a user has cancelled a job with a given tag, also if the engine would recover from the loss of that job. */
final class CancelledJobs extends SparkListener {
    private final String tag;
    private final Runnable cancelled;
    private final Set<Integer> running = new HashSet<>();

    CancelledJobs(String tag, Runnable cancelled) {
        this.tag = tag;
        this.cancelled = cancelled;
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
                && Cancellation.isCauseOf(failed.exception())) {
            cancelled.run();
        }
    }
}
