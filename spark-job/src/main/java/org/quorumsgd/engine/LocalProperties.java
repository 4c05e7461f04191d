package org.quorumsgd.engine;

import java.util.Properties;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;

/** Restores a thread's local properties, such as its job group and description, when it is closed. */
public final class LocalProperties implements AutoCloseable {
    private final SparkContext context;
    private final Properties before;

    private LocalProperties(SparkContext context) {
        this.context = context;
        this.before = context.getLocalProperties();
        context.setLocalProperties((Properties) before.clone());
    }

    /** Remembers the properties that this thread has now. */
    public static LocalProperties save(JavaSparkContext context) {
        return new LocalProperties(context.sc());
    }

    @Override
    public void close() {
        context.setLocalProperties(before);
    }
}
