package org.quorumsgd.training.session;

import java.util.concurrent.CompletableFuture;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.SparkListener;

/** A listener that is registered with a Spark context until this is closed. */
public record Listening(SparkContext context, SparkListener listener) implements AutoCloseable {
    public Listening {
        context.addSparkListener(listener);
    }

    /** Uses another thread: if an interrupted one removes the last listener, Spark delivers no events to later listeners. */
    @Override
    public void close() {
        CompletableFuture.runAsync(
                        () -> context.removeSparkListener(listener),
                        task -> new Thread(task, "quorum-listener").start())
                .join();
    }
}
