package org.quorumsgd.platform.resources;

import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkContext$;
import scala.Option;

/** The Spark settings against which a run is checked. */
public final class SparkSettings {
    private SparkSettings() {}

    /** Returns the settings of the running context, or those of the submission if none has been started. */
    public static SparkConf current() {
        Option<SparkContext> running = SparkContext$.MODULE$.getActive();
        return running.isEmpty() ? new SparkConf() : running.get().getConf();
    }
}
