package org.quorumsgd.training.session;

import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.DriverHost;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.platform.driver.EventLogs;
import org.quorumsgd.platform.driver.YarnDriver;
import org.quorumsgd.platform.io.Umask;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.ui.QuorumPlugin;

/** Opens the Spark context of a command. */
public final class SparkContexts {
    private static final String MAIN_CLASS = "org.quorumsgd.cli.Quorum";

    private SparkContexts() {}

    /**
     * Finds what a Spark context could not begin with.
     *
     * @throws InvalidInputException one line a setting
     */
    public static void checkHost() {
        DriverHost.fit(new SparkConf());
    }

    public static org.apache.hadoop.conf.Configuration hadoop() {
        return SparkHadoopUtil.get().newConfiguration(new SparkConf());
    }

    public static JavaSparkContext open(String id, EventLogs logs) {
        return open(id, logs, new SparkConf());
    }

    /** @param logs null if the application keeps no event log beside its runs */
    public static JavaSparkContext open(String id, @Nullable EventLogs logs, SparkConf given) {
        SparkConf conf = SparkDefaults.apply(given);
        GrantedMemory.limitNative(conf);
        // Without --name spark-submit calls every application like the main class.
        if (conf.get("spark.app.name", MAIN_CLASS).equals(MAIN_CLASS)) {
            conf.setAppName("quorum " + id);
        }
        conf.setIfMissing("spark.master", "local[*]");
        QuorumPlugin.addTo(conf);
        DriverHost.fit(logs == null ? conf : logs.addTo(conf));
        Umask.followEverywhere(hadoop());
        RecordedCommand.mask();
        YarnDriver.registered();
        JavaSparkContext context = new JavaSparkContext(conf);
        if (logs != null) {
            logs.writtenBy(context.sc(), id);
        }
        return context;
    }

    /** Where the tab is, for a reader; nothing where the application has no pages. */
    public static Optional<String> tab(JavaSparkContext context) {
        return Optional.ofNullable(context.sc().uiWebUrl().getOrElse(() -> null))
                .map(pages -> "Watch it at " + pages + "/quorum/");
    }
}
