package org.quorumsgd.reading;

import java.util.function.Supplier;
import org.quorumsgd.config.InvalidInputException;

/** Spark's report of a row that its reader cannot take, said in one line. */
public final class MalformedRow {
    private MalformedRow() {}

    /** @throws InvalidInputException in place of what a job over such a row ends with */
    public static <T> T told(Supplier<T> job) {
        try {
            return job.get();
        } catch (Exception e) { // Spark's own are checked ones that its methods do not declare
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof InvalidInputException invalid) {
                    throw invalid;
                }
                String message = String.valueOf(cause.getMessage());
                if (message.startsWith("[MALFORMED_") || message.startsWith("Malformed ")) {
                    throw InvalidInputException.of("Invalid row of the table: "
                            + message.lines().findFirst().orElse("")
                            + " (expected a value for each column; \"multiLine=true\" in data.options takes line ends in"
                            + " quoted text, mode=DROPMALFORMED leaves such rows out)");
                }
            }
            throw e;
        }
    }
}
