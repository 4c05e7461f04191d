package org.quorumsgd.data.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.spark.sql.AnalysisException;
import org.quorumsgd.config.InvalidInputException;

/** Finds the cause of a failed Spark job in the user's data, so that it can be reported in one line. */
public final class TaskErrors {
    /** How the messages of Spark 3.5 and 4 begin when a file cannot be read or a query fails on a value. */
    private static final Pattern OF_DATA =
            Pattern.compile("\\[(MALFORMED_|FAILED_READ_FILE|CANNOT_READ_FILE|CANNOT_PARSE_|CAST_INVALID_INPUT"
                    + "|CAST_OVERFLOW|DIVIDE_BY_ZERO|ARITHMETIC_OVERFLOW|USER_RAISED_EXCEPTION)|Malformed records? |Encountered error while reading file"
                    + "|Parquet column cannot be converted|It is possible the underlying files have been updated");

    private TaskErrors() {}

    /**
     * Runs a Spark job.
     *
     * @throws InvalidInputException in place of Spark's exception if the data are the cause
     */
    public static <T> T unwrapped(Supplier<T> job) {
        try {
            return job.get();
        } catch (Exception e) { // Spark throws checked exceptions that its methods do not declare
            Optional<InvalidInputException> invalid = cause(e);
            if (invalid.isPresent()) {
                throw invalid.get();
            }
            throw e;
        }
    }

    /** Returns the problem of the input behind an exception, if that is its cause. */
    public static Optional<InvalidInputException> cause(Throwable thrown) {
        List<Throwable> chain = chain(thrown);
        for (Throwable cause : chain) {
            if (cause instanceof InvalidInputException invalid) {
                return Optional.of(invalid);
            }
        }
        return chain.stream()
                .filter(cause -> cause.getClass().getName().startsWith("org.apache.spark."))
                .filter(cause -> !String.valueOf(cause.getMessage()).startsWith("Job aborted"))
                .filter(cause ->
                        OF_DATA.matcher(String.valueOf(cause.getMessage())).find())
                .reduce((outer, inner) -> inner)
                .map(cause -> unreadable(cause, chain.get(chain.size() - 1)));
    }

    /** Whether a line of Spark's log repeats an exception that {@link #cause} reports. */
    public static boolean isMentionedIn(String message) {
        return message.contains(InvalidInputException.class.getName())
                || OF_DATA.matcher(message).find();
    }

    private static InvalidInputException unreadable(Throwable cause, Throwable root) {
        if (firstLine(cause).matches("(?i)\\[?MALFORMED.*")) {
            return InvalidInputException.of(
                    "Invalid row of the table: " + firstLine(root).replaceAll("\\s+", " ")
                            + " (expected a well-formed row; \"mode=DROPMALFORMED\" in data.options leaves such rows out)");
        }
        String detail = firstLine(cause) + (firstLine(cause).contains(firstLine(root)) ? "" : " " + firstLine(root));
        return InvalidInputException.of("Invalid table: " + detail + " (expected data that Spark can read)");
    }

    /** Returns the exception that rejects a source which Spark cannot open, with the first line of Spark's reason. */
    public static InvalidInputException unreadable(String key, String value, String expected, Exception thrown) {
        List<Throwable> chain = chain(thrown);
        return cause(thrown)
                .orElseGet(() -> InvalidInputException.of("Invalid " + key + ": " + value + " (expected " + expected
                        + "; " + firstLine(chain.get(chain.size() - 1)) + ")"));
    }

    private static String firstLine(Throwable thrown) {
        String message =
                thrown instanceof AnalysisException analysis ? analysis.getSimpleMessage() : thrown.getMessage();
        return Objects.toString(message, "")
                .lines()
                .findFirst()
                .orElse(thrown.getClass().getSimpleName());
    }

    private static List<Throwable> chain(Throwable thrown) {
        List<Throwable> chain = new ArrayList<>();
        for (Throwable cause = thrown; cause != null && !chain.contains(cause); cause = cause.getCause()) {
            chain.add(cause);
        }
        return chain;
    }
}
