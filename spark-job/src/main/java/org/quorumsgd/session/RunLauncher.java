package org.quorumsgd.session;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.io.Umask;
import org.quorumsgd.delivery.FinalCheck;
import org.quorumsgd.delivery.Objections;
import org.quorumsgd.disk.TemporaryFile;
import org.quorumsgd.driver.EventLogs;
import org.quorumsgd.driver.ExitCode;
import org.quorumsgd.driver.Interruption;
import org.quorumsgd.driver.YarnDriver;
import org.quorumsgd.engine.Cancellation;
import org.quorumsgd.engine.DriverHost;
import org.quorumsgd.engine.ExecutorRequest;
import org.quorumsgd.engine.KryoRequirement;
import org.quorumsgd.engine.SparkDefaults;
import org.quorumsgd.files.Checkpoints;
import org.quorumsgd.files.FinalModelFiles;
import org.quorumsgd.files.HeldRun;
import org.quorumsgd.files.RunDirectory;
import org.quorumsgd.files.SupersededException;
import org.quorumsgd.files.WriterLock;
import org.quorumsgd.plan.PlannedRun;
import org.quorumsgd.plan.RecordedData;
import org.quorumsgd.preflight.NeededExecutors;
import org.quorumsgd.resources.GrantedMemory;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.NightlyFiles;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.sharding.ShardsLostException;
import org.quorumsgd.tracking.MlflowTracking;
import org.quorumsgd.ui.QuorumPlugin;
import org.quorumsgd.workload.LoadedWorkload;
import org.quorumsgd.workload.Workload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does runs in one Spark context, one after another or several at a time, each called from a thread of its own.
 *
 * @param scratch that of the {@link WriterLock} under which the runs are written
 */
public record RunLauncher(JavaSparkContext context, Interruption interruption, RunConsole console, String scratch) {
    private static final Logger LOG = LoggerFactory.getLogger(RunLauncher.class);
    private static final String MAIN_CLASS = "org.quorumsgd.cli.Quorum";

    /**
     * Finds what a Spark context could not begin with.
     *
     * @throws InvalidInputException one line a setting
     */
    public static void checkHost() {
        DriverHost.fit(new SparkConf());
    }

    public static org.apache.hadoop.conf.Configuration hadoop() {
        return SparkHadoopUtil.get().newConfiguration(new SparkConf());
    }

    public static JavaSparkContext openContext(String id, EventLogs logs) {
        return openContext(id, logs, new SparkConf());
    }

    /** @param logs null if the application keeps no event log beside its runs */
    public static JavaSparkContext openContext(String id, @Nullable EventLogs logs, SparkConf given) {
        SparkConf conf = SparkDefaults.apply(given);
        GrantedMemory.limitNative(conf);
        // Without --name spark-submit calls every application like the main class.
        if (conf.get("spark.app.name", MAIN_CLASS).equals(MAIN_CLASS)) {
            conf.setAppName("quorum " + id);
        }
        conf.setIfMissing("spark.master", "local[*]");
        QuorumPlugin.addTo(conf);
        DriverHost.fit(logs == null ? conf : logs.addTo(conf));
        Umask.followEverywhere(hadoop());
        RecordedCommand.mask();
        YarnDriver.registered();
        JavaSparkContext context = new JavaSparkContext(conf);
        if (logs != null) {
            logs.writtenBy(context.sc(), id);
        }
        return context;
    }

    /** Where the tab is, for a reader; nothing where the application has no pages. */
    public static Optional<String> tab(JavaSparkContext context) {
        return Optional.ofNullable(context.sc().uiWebUrl().getOrElse(() -> null))
                .map(pages -> "Watch it at " + pages + "/quorum/");
    }

    /** Prints a run's warnings, each once, and what computes here. A batch uses {@link BatchWarnings}. */
    public static void announce(PlannedRun run, PrintStream out) {
        run.announcements().stream().distinct().forEach(out::println);
    }

    /** Ends a run that waits in its checkpoint; it can still be resumed. */
    public void stop(PlannedRun plan, String why) throws IOException {
        end(plan, RunStatus.STOPPED, why);
    }

    /** Turns a finished run into a failed one, whose model nobody loads. */
    public void refuse(PlannedRun plan, String why) throws IOException {
        plan.existingDirectory()
                .write(NightlyFiles.REFUSED, out -> out.write((why + "\n").getBytes(StandardCharsets.UTF_8)));
        end(plan, RunStatus.FAILED, why);
    }

    /** Lets a held run be delivered, with further warnings. */
    public void release(PlannedRun plan, List<String> warnings) throws IOException {
        RunDirectory directory = plan.existingDirectory();
        warn(plan, warnings);
        new HeldRun(directory).release();
        tell(directory);
    }

    /** Adds warnings to a run that has ended. */
    public void warn(PlannedRun plan, List<String> warnings) throws IOException {
        RunWarnings added = new RunWarnings(
                plan, plan.existingDirectory(), console, new RunEvents(new DriverHome(context, scratch), plan.id()));
        warnings.forEach(added::add);
        added.write();
    }

    private void end(PlannedRun plan, RunStatus status, String why) throws IOException {
        RunDirectory directory = plan.existingDirectory();
        Instant end = Instant.now();
        Manifest stopped = directory.manifest().ended(status, end, why);
        directory.write(stopped);
        Optional<Summary> summary = directory.summary();
        if (summary.isPresent()) {
            directory.write(summary.get().with(status));
        }
        new RunEvents(new DriverHome(context, scratch), plan.id()).ended(stopped, end.toEpochMilli());
        tell(directory);
    }

    /**
     * Confirms that a run which is done was trained on today's data.
     *
     * @param context is started only if the run has data
     * @throws InvalidInputException if it was not, and so would pass for a model of them
     */
    public static void requireSameData(PlannedRun done, Supplier<JavaSparkContext> context, String scratch)
            throws IOException {
        Manifest manifest = done.existingDirectory().manifest();
        RecordedData data = new RecordedData(
                manifest, "with which the run " + done.id() + " has finished; other data need a run of another name");
        Workload workload = done.experiment().workload();
        if (data.needsNoLoading(workload)) {
            data.require(workload.tableSha256());
        } else if (!manifest.dataSha256().isEmpty()) {
            data.require(workload, workload.load(context.get(), scratch));
        }
    }

    /** Does what is left of a run that is done but whose driver was killed before it had told of it. */
    public static void finish(PlannedRun done) throws IOException {
        RunDirectory directory = done.existingDirectory();
        if (directory.hasCheckpoints()) {
            tell(directory);
            directory.clearCheckpoints();
        } else if (FinalModelFiles.areDelivered(directory.files())) {
            track(directory);
        }
    }

    /** Lets others see how a run has ended. */
    public static void tell(RunDirectory ended) {
        ReportWriter.tryWrite(ended.files());
        track(ended);
    }

    static void track(RunDirectory ended) {
        Optional<MlflowTracking> mlflow = MlflowTracking.of(System.getenv());
        try {
            if (mlflow.isPresent() && !FinalTraining.isIntermediate(ended)) {
                ended.checkWriter();
                mlflow.get().tryLog(ended.files());
            }
        } catch (IOException | SupersededException e) {
            LOG.warn("{} is not logged to MLflow: {}", ended.path(), e.getMessage());
        }
    }

    /** Does one run, from a look at its data to its last file, and then its final training on all rows if it has one. */
    public ExitCode launch(PlannedRun run, Instant start) throws IOException {
        return launch(run, start, new Approval() {
            @Override
            public boolean isGiven() {
                return true;
            }

            @Override
            public boolean isGivenToFinalModel() throws IOException {
                warnOfFinalModel(run);
                return true;
            }
        });
    }

    /** Decides whether a run goes on to its delivery. */
    public interface Approval {
        /** Is asked when the run has been trained and evaluated. */
        boolean isGiven() throws IOException;

        /** Is asked after its final training, before that model takes the place of the first. */
        boolean isGivenToFinalModel() throws IOException;
    }

    /** Outside a nightly retraining no earlier model could stay in use, so a ruined one is delivered with a warning. */
    private void warnOfFinalModel(PlannedRun run) throws IOException {
        List<String> warnings;
        try {
            context.setJobDescription("quorum · checking the final model of " + run.id());
            Objections found = FinalCheck.of(session(), run, Optional.empty());
            warnings = Stream.concat(found.reasons().stream(), found.warnings().stream())
                    .map(text -> "The final training has made the model worse: " + text + ". Correct the data, or set "
                            + Keys.SELECTION_REFIT.name() + " = false")
                    .toList();
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            if (interruption.requested() || Cancellation.isCauseOf(e)) {
                throw e;
            }
            warnings = List.of("The final model could not be checked: "
                    + e.toString().lines().findFirst().orElse(""));
        }
        warn(run, warnings);
    }

    public SparkSession session() {
        return SparkSession.builder().sparkContext(context.sc()).getOrCreate();
    }

    /** Does the same, but fails unless the run is approved before and after its final training. */
    public ExitCode launch(PlannedRun run, Instant start, Approval approval) throws IOException {
        ExitCode end = run.isDone() && FinalTraining.isDue(run) ? ExitCode.DONE : launchOne(run, start);
        if (end == ExitCode.DONE && !approval.isGiven()) {
            return ExitCode.FAILED;
        }
        if (end != ExitCode.DONE || !FinalTraining.isDue(run)) {
            return end;
        }
        return new FinalTraining(run).complete(inner -> launchInner(inner, run), approval, console);
    }

    /** The figures of an inner run say nothing about new rows, so it shows only its size and the warnings that are new. */
    private ExitCode launchInner(PlannedRun inner, PlannedRun outer) throws IOException {
        List<String> known = outer.warnings();
        warn(
                outer,
                inner.warnings().stream()
                        .filter(warning -> !known.contains(warning))
                        .toList());
        console.println(inner.experiment().sentence());
        ExitCode end =
                new RunLauncher(context, interruption, console.progressOnly(), scratch).launchOne(inner, Instant.now());
        if (end != ExitCode.DONE) {
            console.println(
                    end == ExitCode.INTERRUPTED
                            ? "Interrupted; --resume continues."
                            : String.valueOf(
                                    inner.existingDirectory().manifest().failure()));
        }
        return end;
    }

    private ExitCode launchOne(PlannedRun run, Instant start) throws IOException {
        KryoRequirement.check(context, "");
        if (run.isOneTask()) {
            return inOneTask(run, start);
        }
        if (context.sc().executorAllocationManager().isEmpty()) {
            return inDriver(run, start);
        }
        NeededExecutors needed = NeededExecutors.of(run.experiment(), run.placement(), run.output(), context.sc());
        try (ExecutorRequest request = new ExecutorRequest(context.sc(), needed.wanted())) {
            ExecutorRoom.awaitMemory(context, needed.fewest(), interruption, console);
            return inDriver(run, start);
        }
    }

    private ExitCode inDriver(PlannedRun run, Instant start) throws IOException {
        LoadedWorkload loaded = run.experiment().workload().load(context, scratch);
        return launch(new DriverHome(context, scratch), run, loaded, start, interruption, console);
    }

    private ExitCode inOneTask(PlannedRun run, Instant start) throws IOException {
        tab(context).ifPresent(console::println);
        ExitCode end = RunTask.submit(this, run, start);
        boolean pauses = end == ExitCode.INTERRUPTED && !interruption.requested();
        if (!pauses && run.hasBegun()) {
            track(run.existingDirectory());
        }
        if (end == ExitCode.DONE && !run.hasBegun()) {
            throw InvalidInputException.of("Invalid output directory: " + run.output()
                    + " (expected one that driver and executors share, because the run was one task)");
        }
        return end;
    }

    /** Does one run whose data have been looked at, up to its last file. */
    static ExitCode launch(
            Home home,
            PlannedRun run,
            LoadedWorkload loaded,
            Instant start,
            Interruption interruption,
            RunConsole console)
            throws IOException {
        run.replay().ifPresent(replay -> replay.checkData(run.experiment().workload(), loaded));
        try (Restarts restarts = new Restarts(interruption::requested)) {
            PlannedRun attempt = run;
            for (Instant since = start; ; since = Instant.now()) {
                RunDirectory directory = attempt.directory();
                try {
                    // An earlier attempt of the task may have finished the run after Spark gave it up.
                    return attempt.isDone()
                            ? ExitCode.DONE
                            : train(home, attempt, loaded, directory, since, interruption, console, restarts);
                } catch (ShardsLostException lost) {
                    if (!restarts.isDue()) {
                        throw lost;
                    }
                    LOG.warn("{} restarts from its newest checkpoint. {}", run.id(), lost.getMessage());
                    attempt = run.begun();
                }
            }
        }
    }

    private static ExitCode train(
            Home home,
            PlannedRun run,
            LoadedWorkload loaded,
            RunDirectory directory,
            Instant start,
            Interruption interruption,
            RunConsole console,
            Restarts restarts)
            throws IOException {
        Configuration configuration = run.experiment().configuration();
        Checkpoints checkpoints = directory.checkpoints(
                run.resumed() ? directory.manifest().start() : start, configuration.value(Keys.CHECKPOINT_KEEP));
        ResumePoint from = run.resumed()
                ? ResumePoint.of(Continuation.of(run, loaded), checkpoints, home, start, restarts)
                : ResumePoint.beginning(start);
        try {
            return new TrainingSession(home, run, loaded, directory, checkpoints, from, console, restarts)
                    .run(interruption);
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            TemporaryFile.throwIfUnwritable(e);
            throw e;
        }
    }
}
