package org.quorumsgd.engine;

import java.io.IOException;
import java.io.Serializable;
import java.util.Comparator;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.spark.SparkContext;
import org.apache.spark.TaskContext;
import org.apache.spark.api.plugin.DriverPlugin;
import org.apache.spark.api.plugin.ExecutorPlugin;
import org.apache.spark.api.plugin.PluginContext;
import org.apache.spark.api.plugin.SparkPlugin;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.apache.spark.status.api.v1.TaskData;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.compat.Seqs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a task that is a whole run tells the driver while it goes on: events for its listeners, lines for its reader; and what it asks:
 * whether to stop, and whether its executor is leaving. The driver hears it all in the order in which one executor has said it.
 */
public final class DriverLink implements SparkPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(DriverLink.class);
    private static final long ASK_EVERY_NANOS = 1_000_000_000;

    private record Line(String text) implements Serializable {}

    private record Warning(String run, String text) implements Serializable {}

    /** Asks why the newest failed task of a stage has failed. */
    private record WhyFailed(int stage, int attempt) implements Serializable {}

    private enum Question {
        ARE_RUNS_TO_STOP
    }

    /** Of this JVM, where it is an executor. */
    private static volatile @Nullable PluginContext executor;

    /** In the driver. */
    private static volatile BooleanSupplier stopping = () -> false;

    /** In the driver. */
    private static volatile Consumer<String> reader = line -> {};

    /** In the driver. */
    private static volatile BiConsumer<String, String> warned = (run, text) -> {};

    private static long lastAsked = System.nanoTime() - ASK_EVERY_NANOS;
    private static boolean stops;
    private static boolean leaves;

    /**
     * In the driver: who answers and hears the runs in tasks.
     *
     * @param asked whether they are to stop after their round
     * @param lines what they tell their reader
     * @param warnings takes the id of a run and a warning
     */
    public static void listen(BooleanSupplier asked, Consumer<String> lines, BiConsumer<String, String> warnings) {
        stopping = asked;
        reader = lines;
        warned = warnings;
    }

    /** In a task: tells the driver's listeners. What does not arrive is missing in the UI and nowhere else. */
    public static void post(SparkListenerEvent event) {
        send(event);
    }

    /** In a task: tells the run's reader. */
    public static void println(String text) {
        send(new Line(text));
    }

    /** In a task: sends a run's warning to the driver. */
    public static void warn(String run, String text) {
        send(new Warning(run, text));
    }

    private static void send(Object message) {
        PluginContext driver = executor;
        if (driver != null) {
            try {
                driver.send(message);
            } catch (IOException e) {
                LOG.warn("Could not send {} to the driver", message, e);
            }
        }
    }

    /** In a task: whether its run is to stop after its round; up to a second old. */
    public static synchronized boolean stops() {
        refresh();
        return stops;
    }

    /** In a task: whether its executor is being decommissioned; up to a second old. This works without the plugin. */
    public static synchronized boolean leaves() {
        refresh();
        return leaves;
    }

    private static void refresh() {
        if (!stops && System.nanoTime() - lastAsked > ASK_EVERY_NANOS) {
            stops = Boolean.TRUE.equals(ask(Question.ARE_RUNS_TO_STOP));
            leaves = Decommissioning.hasBegunHere();
            lastAsked = System.nanoTime();
        }
    }

    /** In a task: returns when the driver has heard all that was told before. */
    public static void awaitHeard() {
        ask(Question.ARE_RUNS_TO_STOP);
    }

    /** In a task that Spark repeats: returns in one line what has ended the attempt before. */
    public static String whyRepeated() {
        TaskContext task = TaskContext.get();
        return ask(new WhyFailed(task.stageId(), task.stageAttemptNumber())) instanceof String why
                ? why
                : "The run's executor is lost, or its task has failed";
    }

    private static @Nullable String answer(SparkContext context, WhyFailed question) {
        return Seqs.list(context.statusStore().taskList(question.stage, question.attempt, Integer.MAX_VALUE)).stream()
                .filter(task -> task.errorMessage().isDefined())
                .max(Comparator.comparingLong(TaskData::taskId))
                .map(task -> {
                    String error = task.errorMessage().get().lines().findFirst().orElse("");
                    return "Executor " + task.executorId() + " on " + task.host()
                            + (error.startsWith("ExecutorLostFailure") ? " is lost (" : " has failed (")
                            + error.replaceFirst("^ExecutorLostFailure .*? Reason: ", "") + ")";
                })
                .orElse(null);
    }

    private static @Nullable Object ask(Serializable question) {
        PluginContext driver = executor;
        try {
            return driver == null ? null : driver.ask(question);
        } catch (Exception e) { // Spark's are checked but not declared; an executor without a driver ends by itself
            LOG.debug("The driver does not answer", e);
            return null;
        }
    }

    @Override
    public DriverPlugin driverPlugin() {
        return new DriverPlugin() {
            private @Nullable SparkContext context;

            @Override
            public Map<String, String> init(SparkContext of, PluginContext plugin) {
                context = of;
                return Map.of();
            }

            @Override
            public @Nullable Object receive(Object message) {
                if (message instanceof SparkListenerEvent event && context != null) {
                    context.listenerBus().post(event);
                } else if (message instanceof Line line) {
                    reader.accept(line.text);
                } else if (message instanceof Warning warning) {
                    warned.accept(warning.run, warning.text);
                } else if (message instanceof WhyFailed question && context != null) {
                    return answer(context, question);
                }
                return message == Question.ARE_RUNS_TO_STOP ? stopping.getAsBoolean() : null;
            }
        };
    }

    @Override
    public ExecutorPlugin executorPlugin() {
        return new ExecutorPlugin() {
            @Override
            public void init(PluginContext context, Map<String, String> nothing) {
                begin(context);
            }
        };
    }

    private static synchronized void begin(PluginContext context) {
        executor = context;
        stops = false;
        leaves = false;
        lastAsked = System.nanoTime() - ASK_EVERY_NANOS;
    }
}
