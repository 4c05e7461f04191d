package org.quorumsgd.engine;

import java.util.HashMap;
import java.util.Map;
import org.apache.spark.SparkContext;

/**
 * Lifts Spark's default limit of 1 GiB on the results of a job while fits run, as the commands do. The parameters of a round can exceed it,
 * and the memory check makes sure that the driver holds them. A limit that the user has set stays.
 */
public final class UnlimitedResults implements AutoCloseable {
    public static final String LIMIT = "spark.driver.maxResultSize";

    /** The number of fits for which each context's limit is lifted. */
    private static final Map<SparkContext, Integer> FITS = new HashMap<>();

    private final SparkContext context;

    public UnlimitedResults(SparkContext context) {
        this.context = context;
        synchronized (FITS) {
            if (FITS.containsKey(context) || !context.conf().contains(LIMIT)) {
                FITS.merge(context, 1, Integer::sum);
                context.conf().set(LIMIT, "0"); // the scheduler reads it for each stage
            }
        }
    }

    @Override
    public void close() {
        synchronized (FITS) {
            if (FITS.remove(context, 1)) {
                context.conf().remove(LIMIT);
            }
            FITS.computeIfPresent(context, (same, fits) -> fits - 1);
        }
    }
}
