package org.quorumsgd.platform.resources;

import java.util.Optional;
import org.apache.spark.SparkConf;

/** What the settings of dynamic allocation say about the size that an application can reach. */
public final class DynamicAllocation {
    public static final String MAXIMUM = "spark.dynamicAllocation.maxExecutors";
    private static final int ASSUMED_EXECUTORS = 8;

    private DynamicAllocation() {}

    /** Returns whether executors come and go. Spark ignores the setting in local mode. */
    public static boolean isEnabled(SparkConf conf) {
        return conf.getBoolean("spark.dynamicAllocation.enabled", false)
                && !conf.get("spark.master", "local").matches("local(\\[.*)?");
    }

    /** Returns the most executors that the settings allow, or {@link Integer#MAX_VALUE}. */
    public static int maximum(SparkConf conf) {
        boolean limitsCores = conf.get("spark.master", "").matches("(spark:|local-cluster).*")
                && conf.contains("spark.cores.max")
                && conf.contains("spark.executor.cores");
        int byCores = limitsCores
                ? conf.getInt("spark.cores.max", 1) / Math.max(1, conf.getInt("spark.executor.cores", 1))
                : Integer.MAX_VALUE;
        return Math.max(1, Math.min(byCores, conf.getInt(MAXIMUM, Integer.MAX_VALUE)));
    }

    /** Returns the number of executors for which agents are chosen. */
    public static int plannedExecutors(SparkConf conf) {
        return maximum(conf) < Integer.MAX_VALUE
                ? maximum(conf)
                : Math.max(ASSUMED_EXECUTORS, ClusterSize.askedExecutors(conf));
    }

    /** Returns a line for the user if that number is an assumption. */
    public static Optional<String> assumption(SparkConf conf) {
        return isEnabled(conf) && maximum(conf) == Integer.MAX_VALUE
                ? Optional.of("Assuming up to " + plannedExecutors(conf) + " executors, because " + MAXIMUM
                        + " sets no limit.")
                : Optional.empty();
    }
}
