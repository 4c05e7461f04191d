package org.quorumsgd.engine;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;

/**
 * The driver's wait for executors, with a condition and a deadline.
 *
 * @param isStopped whether the user has asked the run to stop
 */
public record ExecutorWait(JavaSparkContext context, BooleanSupplier isStopped) {
    /** The setting of Spark that limits every wait for executors. */
    public static final String TIMEOUT = "spark.quorum.executors.timeout";

    private static final Duration POLL = Duration.ofMillis(50);

    /** Returns the stated {@link #TIMEOUT}, or 0. */
    public static long seconds(SparkConf conf) {
        try {
            return conf.getTimeAsSeconds(TIMEOUT, "0");
        } catch (IllegalArgumentException e) {
            throw InvalidInputException.of(
                    "Invalid " + TIMEOUT + ": " + conf.get(TIMEOUT) + " (expected a time such as 15min)");
        }
    }

    /** Returns the stated {@link #TIMEOUT}, which a fit may have in its session. */
    public Optional<Duration> timeout() {
        SparkConf conf = context.getConf();
        SparkSession session = SparkSession.builder().sparkContext(context.sc()).getOrCreate();
        long seconds = seconds(conf.set(TIMEOUT, session.conf().get(TIMEOUT, conf.get(TIMEOUT, "0"))));
        return seconds > 0 ? Optional.of(Duration.ofSeconds(seconds)) : Optional.empty();
    }

    /** Waits for a condition, and returns false if the limit has passed first or the wait {@link #isCancelled}. */
    public boolean until(BooleanSupplier areEnough, Duration limit) {
        long begin = System.nanoTime();
        while (!areEnough.getAsBoolean()) {
            if (isCancelled() || Duration.ofNanos(System.nanoTime() - begin).compareTo(limit) >= 0) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }

    public boolean isCancelled() {
        return isStopped.getAsBoolean()
                || Thread.currentThread().isInterrupted()
                || context.sc().isStopped();
    }
}
