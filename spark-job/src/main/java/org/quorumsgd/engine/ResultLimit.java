package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import org.apache.spark.SparkContext;
import org.apache.spark.serializer.KryoSerializer;
import org.quorumsgd.config.Problems;

/**
 * A Spark setting that limits the result of one task. Spark would repeat a task that exceeds it, and not always say why.
 *
 * @param highest describes the value that allows the most
 */
public record ResultLimit(String key, long bytes, String highest) implements Serializable {
    static final String KRYO_BUFFER = "spark.kryoserializer.buffer.max";
    static final String LARGEST_KRYO_BUFFER = "2047m";

    /** Returns the limits that a context's executors have. */
    public static List<ResultLimit> of(SparkContext context) {
        ResultLimit results = new ResultLimit(
                UnlimitedResults.LIMIT, UnlimitedResults.bytesOfOneTask(context), "0, which means no limit");
        if (!(context.env().serializer() instanceof KryoSerializer)) {
            return List.of(results);
        }
        long buffer = context.conf().getSizeAsMb(KRYO_BUFFER, "64m") << 20;
        return List.of(results, new ResultLimit(KRYO_BUFFER, buffer, "more, up to " + LARGEST_KRYO_BUFFER));
    }

    /**
     * Adds a problem if a result is too large.
     *
     * @param values names the result in the plural
     */
    public void check(String values, long resultBytes, Problems problems) {
        if (resultBytes >= bytes) {
            problems.invalid(
                    key,
                    String.format(Locale.ROOT, "%,d bytes", bytes),
                    String.format(
                            Locale.ROOT,
                            "%s, because %s take %,d; set it before Spark starts",
                            highest,
                            values,
                            resultBytes));
        }
    }
}
