package org.quorumsgd.training.session;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerStageSubmitted;
import org.slf4j.LoggerFactory;

/**
 * The shuffles that jobs with a given tag have written. Dynamic allocation would keep their executors until the driver collects its garbage. Closing
 * this lets them go. It deletes nothing, and Spark recomputes a shuffle that is needed after its executor has left.
 */
final class TrackedShuffles extends SparkListener implements AutoCloseable {
    private final SparkContext context;
    private final String tag;
    private final Set<Integer> shuffles = ConcurrentHashMap.newKeySet();

    TrackedShuffles(SparkContext context, String tag) {
        this.context = context;
        this.tag = tag;
    }

    @Override
    public void onStageSubmitted(SparkListenerStageSubmitted stage) {
        if (stage.properties() != null
                && stage.properties().getProperty("spark.job.tags", "").contains(tag)
                && stage.stageInfo().shuffleDepId().isDefined()) {
            shuffles.add((Integer) stage.stageInfo().shuffleDepId().get());
        }
    }

    @Override
    public void close() {
        try {
            if (context.executorAllocationManager().isDefined()) {
                shuffles.forEach(context.executorAllocationManager().get().executorMonitor()::shuffleCleaned);
            }
        } catch (LinkageError e) { // a vendor's Spark may allocate executors in another way
            LoggerFactory.getLogger(TrackedShuffles.class).debug("Shuffles stay tracked", e);
        }
    }
}
