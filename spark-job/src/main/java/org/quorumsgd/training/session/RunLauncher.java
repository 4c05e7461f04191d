package org.quorumsgd.training.session;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.engine.Cancellation;
import org.quorumsgd.engine.ExecutorRequest;
import org.quorumsgd.engine.KryoRequirement;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.store.WriterLock;
import org.quorumsgd.training.delivery.FinalCheck;
import org.quorumsgd.training.delivery.Objections;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.preflight.NeededExecutors;
import org.quorumsgd.training.workload.LoadedWorkload;

/**
 * Does runs in one Spark context, one after another or several at a time, each called from a thread of its own.
 *
 * @param scratch that of the {@link WriterLock} under which the runs are written
 */
public record RunLauncher(JavaSparkContext context, Interruption interruption, RunConsole console, String scratch) {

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
        ended().warn(run, warnings);
    }

    public EndedRuns ended() {
        return new EndedRuns(context, console, scratch);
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
        ended().warn(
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
        return new RunAttempts(new DriverHome(context, scratch), loaded, interruption, console)
                .launch(run, start, Optional.empty());
    }

    private ExitCode inOneTask(PlannedRun run, Instant start) throws IOException {
        SparkContexts.tab(context).ifPresent(console::println);
        ExitCode end = RunTask.submit(this, run, start);
        boolean pauses = end == ExitCode.INTERRUPTED && !interruption.requested();
        if (!pauses && run.hasBegun()) {
            EndedRuns.track(run.existingDirectory());
        }
        if (end == ExitCode.DONE && !run.hasBegun()) {
            throw InvalidInputException.of("Invalid output directory: " + run.output()
                    + " (expected one that driver and executors share, because the run was one task)");
        }
        return end;
    }
}
