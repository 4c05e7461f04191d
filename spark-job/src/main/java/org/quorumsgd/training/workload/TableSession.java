package org.quorumsgd.training.workload;

import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkContext$;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.engine.DriverHost;
import org.quorumsgd.engine.QuorumKryoRegistrator;
import org.quorumsgd.engine.SparkDefaults;
import scala.Option;

/** Provides the Spark session in which a table is read before a run. The settings of a session that exists are not changed. */
public final class TableSession {
    private static final ThreadLocal<Supplier<JavaSparkContext>> OF_COMMAND = new ThreadLocal<>();

    private TableSession() {}

    /** The time during which a command provides the context. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    /** Makes this thread read tables in the context of a command, which starts it on demand and stops it. */
    public static Scope startedBy(Supplier<JavaSparkContext> command) {
        OF_COMMAND.set(command);
        return OF_COMMAND::remove;
    }

    /** Reads in the context of the command, or else in the running one. If there is neither, a context is started for this call alone. */
    public static <T> T with(Function<SparkSession, T> read) {
        Supplier<JavaSparkContext> command = OF_COMMAND.get();
        if (command != null) {
            return read.apply(sessionOf(command.get().sc()));
        }
        Option<SparkContext> running = SparkContext$.MODULE$.getActive();
        if (running.isDefined()) {
            return read.apply(sessionOf(running.get()));
        }
        SparkConf conf = SparkDefaults.forTables(new SparkConf())
                .setIfMissing("spark.master", "local[*]")
                .setIfMissing("spark.app.name", "quorum reads a table")
                .setIfMissing("spark.ui.enabled", "false");
        try (JavaSparkContext own = new JavaSparkContext(DriverHost.fit(QuorumKryoRegistrator.use(conf)))) {
            return read.apply(sessionOf(own.sc()));
        }
    }

    /** Returns the active session of this thread if it has one. */
    private static SparkSession sessionOf(SparkContext context) {
        return SparkSession.builder().sparkContext(context).getOrCreate();
    }
}
