package org.quorumsgd.cli;

import java.util.regex.Pattern;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.platform.driver.CommandLogging;

/** Keeps Spark from logging the stack traces of a task that failed on the user's data, which the command reports in one line. */
final class TaskErrorFilter extends AbstractFilter {
    private static final Pattern CONSEQUENCE =
            Pattern.compile("(?is).*(aborting job|aborting task|aborted|TaskKilled|could not be removed).*");

    private volatile boolean hasSeenOne;

    /** Adds the filter to the root logger, unless the user has chosen a log level. */
    static void install() {
        if (System.getenv(CommandLogging.LEVEL) == null
                && LogManager.getContext(false) instanceof LoggerContext context) {
            context.getConfiguration().getRootLogger().addFilter(new TaskErrorFilter());
        }
    }

    @Override
    public Result filter(LogEvent event) {
        if (!String.valueOf(event.getLoggerName()).startsWith("org.apache.spark.")) {
            return Result.NEUTRAL;
        }
        String message = event.getMessage().getFormattedMessage();
        if (TaskErrors.isMentionedIn(message)
                || (event.getThrown() != null
                        && TaskErrors.cause(event.getThrown()).isPresent())) {
            hasSeenOne = true;
            return Result.DENY;
        }
        return hasSeenOne && CONSEQUENCE.matcher(message).matches() ? Result.DENY : Result.NEUTRAL;
    }
}
