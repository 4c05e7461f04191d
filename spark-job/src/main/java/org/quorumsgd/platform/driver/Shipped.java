package org.quorumsgd.platform.driver;

import java.io.Serializable;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;

/** A fitted model that is sent to the executors once, however many queries apply it. */
public final class Shipped<T extends Serializable> implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Cleaner CLEANER = Cleaner.create();

    private final T model;
    private transient @Nullable Sent<T> sent;

    private record Sent<T>(SparkContext context, Broadcast<T> broadcast) {}

    public Shipped(T model) {
        this.model = model;
    }

    public T model() {
        return model;
    }

    /** The model's files on the driver last as long as a query refers to the result, even if Spark evicts the broadcast's object. */
    public synchronized Broadcast<T> in(SparkContext context) {
        if (sent == null || !sent.context.equals(context)) {
            T kept = model;
            sent = new Sent<>(
                    context, JavaSparkContext.fromSparkContext(context).broadcast(kept));
            CLEANER.register(sent.broadcast, () -> Reference.reachabilityFence(kept));
        }
        return sent.broadcast;
    }
}
