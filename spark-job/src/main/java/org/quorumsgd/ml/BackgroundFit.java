package org.quorumsgd.ml;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.apache.spark.SparkContext;
import org.apache.spark.ml.Estimator;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.apache.spark.sql.Dataset;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Notice;
import org.quorumsgd.event.RoundCompleted;
import org.quorumsgd.event.RunStarted;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.training.session.Listening;

/**
 * A fit on a thread of its own, which the Python estimators poll for their progress bar and cancel on Ctrl-C. It is public only for
 * them. The thread inherits the caller's job group and tags.
 */
public final class BackgroundFit {
    private static final double SECONDS_TO_ESTIMATE = 20;
    private static final double LONG_SECONDS = 600;
    private static final ThreadLocal<@Nullable BackgroundFit> OF_THREAD = new ThreadLocal<>();

    private final FutureTask<Object> task;
    private final Thread thread;
    private final Queue<String> notes = new ConcurrentLinkedQueue<>();
    private volatile String runId = "";
    private volatile long plannedRounds;
    private volatile @Nullable RoundCompleted lastRound;
    private volatile double validationLoss = Double.NaN;

    /** The warning for a long fit, until it is given. */
    private volatile @Nullable String ifLong;

    /** Starts the fit. */
    public BackgroundFit(Estimator<?> estimator, Dataset<?> rows) {
        this(rows.sparkSession().sparkContext(), () -> estimator.fit(rows));
    }

    BackgroundFit(SparkContext context, Callable<Object> fit) {
        SparkListener listener = new SparkListener() {
            @Override
            public void onOtherEvent(SparkListenerEvent event) {
                record(event);
            }
        };
        task = new FutureTask<>(() -> {
            OF_THREAD.set(this);
            try (Listening listening = new Listening(context, listener)) {
                return fit.call();
            }
        });
        thread = new Thread(task, "quorum-background-fit");
        thread.setDaemon(true);
        thread.start();
    }

    /** Tells the background fit of this thread, if there is one, which run is its own. */
    static void announce(String runId) {
        BackgroundFit fit = OF_THREAD.get();
        if (fit != null) {
            fit.runId = runId;
        }
    }

    /** Returns where a fit that this thread starts reports its choices: to Python, or else to standard error. */
    static Consumer<String> notes() {
        BackgroundFit fit = OF_THREAD.get();
        return fit == null ? System.err::println : fit.notes::add;
    }

    /** Warns once if the pace of the rounds shows that the fit is long. */
    BackgroundFit warningIfLong(@Nullable String warning) {
        ifLong = warning;
        return this;
    }

    /** Returns the next line for the user, or null if there is none yet. */
    public @Nullable String nextNote() {
        return notes.poll();
    }

    private void record(SparkListenerEvent event) {
        if (event instanceof RunStarted started && started.runId().equals(runId)) {
            plannedRounds = started.rounds();
        } else if (event instanceof RoundCompleted round && round.runId().equals(runId)) {
            lastRound = round;
            double seconds = round.value(RoundsTable.WALL_SECONDS);
            String warning = ifLong;
            if (warning != null
                    && seconds >= SECONDS_TO_ESTIMATE
                    && seconds * Math.max(1.0, (double) plannedRounds / round.round()) >= LONG_SECONDS) {
                ifLong = null;
                notes.add(Notice.warning(warning).toString());
            }
            if (!Double.isNaN(round.value(RoundsTable.VALIDATION_LOSS))) {
                validationLoss = round.value(RoundsTable.VALIDATION_LOSS);
            }
        }
    }

    /** Returns whether the fit has ended and cleaned up. */
    public boolean isDone() {
        return task.isDone();
    }

    /** Returns the completed rounds, the planned rounds, the training loss and the last validation loss, separated by spaces. */
    public String progress() {
        RoundCompleted round = lastRound;
        return round == null
                ? "0 " + plannedRounds + " NaN NaN"
                : round.round() + " " + Math.max(round.round(), plannedRounds) + " "
                        + round.value(RoundsTable.TRAIN_LOSS) + " " + validationLoss;
    }

    /** Asks the fit to stop. */
    public void cancel() {
        thread.interrupt();
    }

    /** Waits for the model. A failure of the fit is thrown as it is. */
    public Object model() throws Throwable {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }
}
