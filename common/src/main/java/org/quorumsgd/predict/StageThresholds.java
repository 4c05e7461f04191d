package org.quorumsgd.predict;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.Json;

/** The {@code thresholds} of a saved Spark ML model lie beside its run, and only {@code transform} applies them. */
public final class StageThresholds {
    /** Where a saved model has its parameters, and how the names of these files begin. */
    public static final String DIRECTORY = "metadata";

    public static final String FILES = "part-*";

    private StageThresholds() {}

    /** @throws InvalidInputException if this file of parameters has some */
    public static void refuse(InputStream metadata) throws IOException {
        JsonNode thresholds = Json.PLAIN.readTree(metadata).path("paramMap").path("thresholds");
        if (!thresholds.isEmpty()) {
            throw refusal(thresholds.toString());
        }
    }

    public static InvalidInputException refusal(String thresholds) {
        return InvalidInputException.of(
                "Invalid thresholds: " + thresholds
                        + " (expected none, because only Spark ML applies them; for two classes, selection.threshold holds everywhere)");
    }
}
