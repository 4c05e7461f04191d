package org.quorumsgd.engine;

import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.InvalidInputException;

/** What a user's Spark context must have for agents to travel. */
public final class KryoRequirement {
    private static final String REGISTRATOR = "spark.kryo.registrator";
    private static final String REQUIRED = "spark.kryo.registrationRequired";

    private KryoRequirement() {}

    /**
     * Refuses a context that serializes by Kryo and does not know our classes.
     *
     * @param others registrators that the caller's own classes take, each with a comma behind it
     */
    public static void check(JavaSparkContext context, String others) {
        boolean kryo = context.getConf().get("spark.serializer", "").endsWith("KryoSerializer");
        String registrators = context.getConf().get(REGISTRATOR, "none");
        String ours = QuorumKryoRegistrator.class.getName();
        if (kryo && !registrators.contains(ours)) {
            throw InvalidInputException.of("Invalid " + REGISTRATOR + ": " + registrators + " (expected " + others
                    + ours + " where spark.serializer is Kryo)");
        }
        if (kryo && context.getConf().getBoolean(REQUIRED, false)) {
            throw InvalidInputException.of(
                    "Invalid " + REQUIRED + ": true (expected false: agents send classes that are not registered)");
        }
    }
}
