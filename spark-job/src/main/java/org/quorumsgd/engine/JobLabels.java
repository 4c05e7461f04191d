package org.quorumsgd.engine;

import org.apache.spark.api.java.JavaSparkContext;

/**
 * How the jobs of a run are called in Spark's UI.
 *
 * @param runId names the run's job group unless the caller has one
 * @param runName what the user calls the run
 * @param rounds how many rounds are planned
 */
public record JobLabels(String runId, String runName, long rounds) {
    /** The local property of a Spark job that holds the id of its run. */
    private static final String RUN = "quorum.run";

    private static final String GROUP = "spark.jobGroup.id";

    /** Labels the jobs that this thread submits next. They stay in the caller's job group if there is one, so that it can cancel them. */
    public void describe(JavaSparkContext context, String what) {
        String group = context.getLocalProperty(GROUP);
        boolean ofCaller = group != null && !group.equals(context.getLocalProperty(RUN));
        context.setJobGroup(ofCaller ? group : runId, job(what), true);
        context.setLocalProperty(RUN, runId);
    }

    private String job(String what) {
        return "quorum " + runName + " · " + what;
    }

    public String round(int index) {
        return "round " + (index + 1) + "/" + Math.max(index + 1, rounds);
    }
}
