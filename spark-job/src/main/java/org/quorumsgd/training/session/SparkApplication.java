package org.quorumsgd.training.session;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import org.apache.commons.io.IOUtils;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.ExecutorWait;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.platform.driver.EventLogs;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.workload.TableSession;
import org.quorumsgd.ui.QuorumPlugin;

/**
 * The one Spark context of a command. It is started when it is first needed, which is while the input is checked if the input is a
 * table. A command must not start a second one: YARN's cluster mode does not allow it, and elsewhere it would wait for executors
 * twice. A command that trains nothing leaves no event log.
 */
public final class SparkApplication implements AutoCloseable {
    /** Runs training in the context. */
    @FunctionalInterface
    public interface Training<E extends Exception> {
        ExitCode run(RunLauncher launcher) throws IOException, E;
    }

    /** The setting of Spark that limits every wait for executors. */
    public static final String EXECUTOR_TIMEOUT = ExecutorWait.TIMEOUT;

    private final String id;
    private final org.apache.hadoop.conf.Configuration hadoop;
    private final Optional<String> output;
    private final TableSession.Scope tables;
    private @Nullable EventLogs logs;
    private @Nullable JavaSparkContext context;
    private @Nullable Interruption interruption;
    private @Nullable ExecutorTimeout timeout;
    private @Nullable WriterLock lock;
    /** The lock and the logs, the later one first. Each removes the output directory if it has made it in vain. */
    private final Deque<Closeable> afterTheContext = new ArrayDeque<>();

    private boolean trained;
    private boolean outputIsShared;

    private SparkApplication(String id, org.apache.hadoop.conf.Configuration hadoop, Optional<String> output) {
        this.id = id;
        this.hadoop = hadoop;
        this.output = output;
        this.tables = TableSession.startedBy(this::contextForTables);
    }

    /**
     * Returns the application of the run or batch that writes to {@code output/id}.
     *
     * @throws InvalidInputException if the cluster would delete that directory with the driver
     */
    public static SparkApplication ofTraining(String id, org.apache.hadoop.conf.Configuration hadoop, String output) {
        SparkApplication application = new SparkApplication(id, hadoop, Optional.of(output));
        application.outputPlace().requireUndeleted();
        application.outputPlace().requireWritable();
        return application;
    }

    /** Returns the application of a command that only reads data. */
    public static SparkApplication ofReading(String command) {
        return new SparkApplication(command, SparkContexts.hadoop(), Optional.empty());
    }

    /** Returns the planner of this application's runs, which starts the context if it has to ask the executors. */
    public Planner planner(RunConsole console) {
        return Planner.of(this::context, hadoop, warning -> console.warn("GPUs", warning), console::note);
    }

    /** Rejects a place that the driver is to write and in which the output would be lost. Starts the context if executors have to tell. */
    public void requireLasting(OutputPlace place) {
        place.requireLasting(this::context);
    }

    /** Rejects an output directory in which these runs would be lost, before they begin. */
    public void checkOutput(Collection<PlannedRun> runs) {
        if (runs.stream().anyMatch(run -> run.placement().writesOnExecutors())) {
            requireSharedOutput();
        } else if (!outputIsShared) {
            requireLasting(outputPlace());
        }
    }

    /** Makes this application the only writer of its directory, until it is closed. A command that resumes calls this before it looks at that. */
    public WriterLock lock() throws IOException {
        return lock != null ? lock : held(WriterLock.ofRun(hadoop, output.orElseThrow(), id));
    }

    /**
     * Does the same for a batch.
     *
     * @param name the id, or what its nights have in common
     */
    public void lockBatch(String name) throws IOException {
        held(WriterLock.take(hadoop, output.orElseThrow(), name, id));
    }

    private WriterLock held(WriterLock taken) {
        lock = taken;
        afterTheContext.push(taken);
        return taken;
    }

    /** @throws InvalidInputException if a run that is done was trained on other data than today's */
    public void requireSameData(PlannedRun done) throws IOException {
        EndedRuns.requireSameData(done, this::context, lock().scratch());
    }

    /** Trains in the context. From now on, a signal stops training after the current round instead of ending the process. */
    public <E extends Exception> ExitCode train(RunConsole console, Training<E> training) throws IOException, E {
        WriterLock held = lock();
        Interruption signals = new Interruption();
        interruption = signals;
        JavaSparkContext started = context();
        trained = true;
        try {
            return training.run(new RunLauncher(started, signals, console, held.scratch()));
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            held.explain(e);
            trained = !(e instanceof InvalidInputException);
            throw e;
        }
    }

    private JavaSparkContext context() {
        if (context == null) {
            if (logs == null) {
                logs = output.flatMap(this::eventLogs).orElse(null);
                Optional.ofNullable(logs).ifPresent(afterTheContext::push);
            }
            SparkConf conf = new SparkConf();
            if (output.isEmpty()) {
                conf.setIfMissing("spark.ui.enabled", "false");
            }
            SparkDefaults.shareVectors(conf);
            long limit = ExecutorWait.seconds(conf);
            context = SparkContexts.open(id, logs, conf);
            timeout = new ExecutorTimeout(context.sc(), limit);
        }
        return context;
    }

    /** Executors write a table's rows beside the run, so an output directory that they cannot see is rejected before the table is read. */
    private JavaSparkContext contextForTables() {
        JavaSparkContext started = context();
        if (output.isPresent()) {
            requireSharedOutput();
        }
        return started;
    }

    private void requireSharedOutput() {
        if (!outputIsShared) {
            outputPlace().requireShared(context());
            outputIsShared = true;
        }
    }

    private OutputPlace outputPlace() {
        return OutputPlace.of("output directory", output.orElseThrow(), hadoop);
    }

    /** An output directory that cannot be used has no logs; the plan of the run reports what is wrong with it. */
    private Optional<EventLogs> eventLogs(String directory) {
        try {
            return Optional.of(new EventLogs(hadoop, directory));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        tables.close();
        if (logs != null && !trained) {
            logs.discard();
        }
        try (Interruption last = interruption;
                Closeable files = () -> IOUtils.close(afterTheContext.toArray(Closeable[]::new));
                JavaSparkContext first = context;
                ExecutorTimeout beforeTheContext = timeout) {
            if (context != null) {
                QuorumPlugin.awaitOpenPages(context.sc());
            }
            context = null;
        }
    }
}
