package org.quorumsgd.training.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Notice;
import org.quorumsgd.data.reading.WideTables;
import org.quorumsgd.engine.Cancellation;
import org.quorumsgd.engine.ExecutorWait;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.engine.StandInJob;
import org.quorumsgd.engine.UnlimitedResults;
import org.quorumsgd.platform.compat.Seqs;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import scala.Tuple2;

/**
 * Training inside the Spark application of a caller, such as the program that calls {@code fit}.
 *
 * <p>It runs on a thread and in a SQL session of its own. The thread inherits the caller's job group, tags and scheduler pool, and
 * nothing that it changes is seen by the caller, except for {@link UnlimitedResults}. Training stops if the caller's thread is interrupted or its jobs are cancelled;
 * one that {@link #saveOnStop saves its rounds} first completes the current one, unless the thread is interrupted again.
 */
public final class GuestTraining {

    private static final long POLL_MILLIS = 100;

    /** How long training may take to stop after its round before it is stopped in the middle of it. */
    private static final long GRACE_NANOS = 2_000_000_000;

    private static final String SHUFFLE_PARTITIONS = "spark.sql.shuffle.partitions";
    private static final String TIME_ZONE = "spark.sql.session.timeZone";

    /** What is done on the thread of the training. */
    @FunctionalInterface
    public interface Work<T> {
        T in(GuestTraining training) throws IOException;
    }

    private final JavaSparkContext context;
    private final SparkSession session;
    private final Map<String, String> settings;
    private final String tag = "quorum-" + UUID.randomUUID();
    private final RunConsole console;
    private final Instant began = Instant.now();
    private final Interruption interruption = Interruption.when(this::isStopping);
    private volatile boolean stopping;
    private volatile boolean savesOnStop;

    /** Why the training cannot go on, if the executors are missing. */
    private volatile @Nullable String timedOut;

    private GuestTraining(SparkSession caller, RunConsole console) {
        this.console = console;
        this.context = JavaSparkContext.fromSparkContext(caller.sparkContext());
        this.session = caller.newSession();
        this.settings = sqlSettings(caller);
        // A query of this session sends its own settings to the tasks, in place of the caller's.
        sqlSettings(session).keySet().stream()
                .filter(key -> session.conf().isModifiable(key) && settings.containsKey(key))
                .forEach(key -> session.conf().set(key, settings.get(key)));
        SparkDefaults.TABLES.forEach(session.conf()::set);
        session.conf().set(SHUFFLE_PARTITIONS, caller.conf().get(SHUFFLE_PARTITIONS));
        // The run records this zone, and the served model reads the caller's times in it once pandas has dropped their
        // zone.
        session.conf().set(TIME_ZONE, caller.conf().get(TIME_ZONE));
    }

    /** Returns the settings that Spark sends to the tasks of a session's queries. */
    private static Map<String, String> sqlSettings(SparkSession session) {
        return Seqs.list(session.conf().getAll().toList()).stream()
                .filter(setting -> setting._1().startsWith("spark"))
                .collect(Collectors.toMap(Tuple2::_1, Tuple2::_2));
    }

    /**
     * Does the work and waits until it has ended and cleaned up.
     *
     * @throws CancellationException if it was stopped; a thread that was interrupted stays interrupted
     */
    public static <T> T run(SparkSession caller, Work<T> work) {
        return run(caller, RunConsole.silent(), work);
    }

    /** Does the same, and hands warnings and choices to the caller in place of the log, line by line. */
    public static <T> T run(SparkSession caller, Consumer<String> notes, Work<T> work) {
        return run(caller, RunConsole.brief(notes), work);
    }

    private static <T> T run(SparkSession caller, RunConsole console, Work<T> work) {
        GuestTraining training = new GuestTraining(caller, console);
        FutureTask<T> task = new FutureTask<>(() -> {
            SparkSession.setActiveSession(training.session);
            // Code in a task reads SQL settings from the local properties of its job.
            training.settings.forEach(training.context::setLocalProperty);
            training.context.addJobTag(training.tag);
            try (StandInJob job = new StandInJob(training.context, training::stop);
                    UnlimitedResults unlimited = new UnlimitedResults(caller.sparkContext())) {
                return work.in(training);
            }
        });
        String limit = caller.conf().get(SparkApplication.EXECUTOR_TIMEOUT, "0");
        long seconds = ExecutorWait.seconds(new SparkConf(false).set(SparkApplication.EXECUTOR_TIMEOUT, limit));
        try (ExecutorTimeout timeout = new ExecutorTimeout(caller.sparkContext(), seconds, limit, training::timeOut);
                TrackedShuffles shuffles = new TrackedShuffles(caller.sparkContext(), training.tag);
                Listening stages = new Listening(caller.sparkContext(), shuffles);
                Listening cancellations =
                        new Listening(caller.sparkContext(), new CancelledJobs(training.tag, training::stop))) {
            Thread thread = new Thread(task, "quorum-fit");
            thread.start();
            return training.await(task, thread);
        }
    }

    /** Makes rows of the caller a table of this training. They are computed with the settings of the caller's session. */
    public Dataset<Row> register(Dataset<Row> rows, String name) {
        SparkSession.setActiveSession(rows.sparkSession());
        RDD<InternalRow> computed = WideTables.computed(rows, rows.schema().size());
        SparkSession.setActiveSession(session);
        Dataset<Row> table = SparkLine.table(session, computed, rows.schema());
        table.createOrReplaceTempView(name);
        return table;
    }

    /** Refuses a directory for the run that the executors do not share with the driver. */
    public void requireShared(Path directory, Configuration hadoop) throws IOException {
        OutputPlace.of("output_dir", directory.toString(), hadoop).requireShared(context);
    }

    /** Returns the planner of the runs with this Hadoop configuration. */
    public Planner planner(Configuration hadoop) {
        return Planner.of(() -> context, hadoop, warning -> console.warn("GPUs", warning), console::note);
    }

    /** Says that the next run can be resumed, so that it is worth a checkpoint when it is stopped. */
    public void saveOnStop() {
        savesOnStop = true;
        Cancellation.outlast(context);
    }

    /** Does what is left of one run. */
    public ExitCode launch(PlannedRun run, WriterLock lock) throws IOException {
        if (stopping) {
            return ExitCode.INTERRUPTED;
        }
        if (run.isDone()) {
            EndedRuns.requireSameData(run, () -> context, lock.scratch());
        }
        if (run.isComplete()) {
            EndedRuns.finish(run);
            console.note("The run " + run.id() + " has already finished, so its model is returned.");
            return ExitCode.DONE;
        }
        Notice.warnings(run.announcements()).forEach(warning -> console.warn(run.id(), warning));
        try {
            return new RunLauncher(context, interruption, console, lock.scratch()).launch(run, began);
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            lock.explain(e);
            throw e;
        } finally {
            Thread.interrupted(); // files cannot be deleted by an interrupted thread
        }
    }

    /** Returns whether the caller has asked the training to stop. */
    public boolean isStopping() {
        return stopping;
    }

    private void stop() {
        stopping = true;
    }

    private void timeOut(String why) {
        timedOut = why;
        stop();
    }

    private <T> T await(FutureTask<T> task, Thread thread) {
        boolean interrupted = false;
        boolean insists = false;
        int savingPolls = 0;
        boolean forced = false;
        long calmUntil = System.nanoTime() + GRACE_NANOS;
        try {
            while (true) {
                try {
                    return task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (InterruptedException e) {
                    // The first Ctrl-C may come twice at once: as an interruption, and as pyspark's cancellation.
                    insists = interrupted || savingPolls * POLL_MILLIS > 1000;
                    calmUntil = insists && !forced ? System.nanoTime() : calmUntil;
                    interrupted = true;
                    stop();
                } catch (ExecutionException e) {
                    throw failure(Objects.requireNonNullElse(e.getCause(), e));
                } catch (TimeoutException e) {
                    if (!stopping) {
                        calmUntil = System.nanoTime() + GRACE_NANOS;
                    } else if (savesOnStop && interruption.hasUnsaved() && !insists && !forced && timedOut == null) {
                        if (savingPolls++ == 0) {
                            console.note("Saving the completed rounds. Another Ctrl-C stops at once.");
                        }
                        calmUntil = System.nanoTime() + GRACE_NANOS;
                    } else if (System.nanoTime() - calmUntil > 0) {
                        cancelJobs();
                        if (!forced) {
                            thread.interrupt();
                        }
                        forced = true;
                        calmUntil = System.nanoTime() + GRACE_NANOS;
                    }
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Cancels the jobs of this training only; others of the caller's group go on. */
    private void cancelJobs() {
        if (!context.sc().isStopped()) {
            context.cancelJobsWithTag(tag);
        }
    }

    private RuntimeException failure(Throwable cause) {
        if (timedOut != null) {
            return new IllegalStateException("Training has failed, because " + timedOut, cause);
        }
        if (stopping || Cancellation.isCauseOf(cause)) {
            return (RuntimeException) new CancellationException("Training was cancelled").initCause(cause);
        }
        return cause instanceof IOException e ? new UncheckedIOException(e) : rethrow(cause);
    }

    /** Spark's exceptions are checked but not declared, and callers catch them by their class. */
    @SuppressWarnings("unchecked")
    private static <E extends Throwable> RuntimeException rethrow(Throwable cause) throws E {
        throw (E) cause;
    }
}
