package org.quorumsgd.engine;

import java.util.regex.Pattern;
import org.apache.spark.SparkConf;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;

/**
 * A user's cancellation of Spark jobs, which pyspark also sends at Ctrl-C. A run that is to save its rounds must complete the current one, so each
 * of its {@link AgentJob}s outlasts one cancellation.
 */
public final class Cancellation {
    /** How Spark reports a cancellation by group, by tag or of all jobs; the engine cancels its own jobs by their ids. */
    private static final Pattern BY_USER = Pattern.compile("cancelled job (group|tag)|cancellation of all jobs");

    private static final String OUTLASTED = "quorum.outlastsCancellation";

    private Cancellation() {}

    public static boolean isCauseOf(Throwable failure) {
        return BY_USER.matcher(String.valueOf(failure.getMessage())).find();
    }

    /** Applies to the jobs that this thread submits from now on, unless Spark would kill an executor whose cancelled task goes on. */
    public static void outlast(JavaSparkContext context) {
        SparkConf conf = context.sc().conf();
        if (!conf.getBoolean("spark.task.reaper.enabled", false)
                || conf.getTimeAsMs("spark.task.reaper.killTimeout", "-1") <= 0) {
            context.setLocalProperty(OUTLASTED, "true");
        }
    }

    /** Returns whether the jobs of this thread outlast it. */
    public static boolean isOutlasted(JavaSparkContext context) {
        return context.getLocalProperty(OUTLASTED) != null;
    }

    public static boolean isOutlastedBy(TaskContext task) {
        return task.getLocalProperty(OUTLASTED) != null;
    }
}
