package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.report.Comparison;
import org.quorumsgd.report.ComparisonReport;
import org.quorumsgd.report.Report;
import org.quorumsgd.report.RunResult;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.BatchDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.session.BatchWarnings;
import org.quorumsgd.training.session.EndedRuns;
import org.quorumsgd.training.session.ReportWriter;
import org.quorumsgd.training.session.RunConsole;
import org.quorumsgd.training.session.RunLauncher;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import org.quorumsgd.training.simulation.PlannedSimulation;

/** One execution of a batch, such as a night: it takes the lock, does what its {@link BatchPlan} lacks, and publishes the results. */
public final class BatchSession {
    private final BatchRequest request;
    private final Batch batch;
    private final SparkApplication application;
    private final Planner planner;
    private final org.apache.hadoop.conf.Configuration hadoop;
    private final PrintStream console;
    private final BatchReport report;
    private Optional<Retraining> retraining = Optional.empty();
    /** That of the batch's report, once it is written. */
    private Optional<Comparison> comparison = Optional.empty();

    /** Whether an earlier attempt has left nothing to train. */
    private boolean wasDone;

    public BatchSession(BatchRequest request, SparkApplication application, PrintStream console) {
        this.request = request;
        this.batch = request.batch();
        this.application = application;
        this.planner = application.planner(RunConsole.talking(console));
        this.hadoop = planner.hadoop();
        this.console = console;
        this.report = new BatchReport(batch, console);
    }

    /** @param problems those of the options, which are reported with all others */
    public BatchNotification.End run(Problems problems) throws IOException, InterruptedException {
        // All nights of a batch have one lock, other batches one each.
        String locked = request.night().isPresent() ? RunIds.safe(request.name()) : request.id();
        prepare(problems, locked);
        BatchPlan plan = BatchPlan.of(request, retraining, planner, problems, console);
        ExitCode exitCode = doWhatIsMissing(plan);
        List<String> changes = request.night()
                .map(night -> NightsWriter.tryWrite(hadoop, request.output(), locked, night, console))
                .orElse(List.of());
        List<String> warnings = new ArrayList<>(
                retraining.isPresent()
                        ? Registration.ofLastGood(retraining.get().publish(console))
                        : Registration.ofExperiments(plan.runs().values()));
        if (retraining.isPresent()) {
            Registration.staleAlias(retraining.get()).ifPresent(warnings::add);
        }
        Optional<LastNight> nights = request.nights(hadoop);
        if (nights.isPresent()) {
            warnings.addAll(new LastGoodNames(nights.get())
                    .stale(report.results().stream()
                            .filter(result -> !result.is(RunStatus.STOPPED))
                            .map(result -> result.run().label())
                            .toList()));
        }
        warnings.forEach(warning -> console.println(Notice.warning(warning)));
        comparison.map(Comparison::warnings).ifPresent(warnings::addAll);
        if (wasDone) { // last, because a killed attempt may have left its models unpublished
            for (PlannedRun run : plan.runs().values()) {
                application.requireSameData(run);
            }
        }
        return new BatchNotification.End(exitCode, report.counts(), comparison, changes, report.failures(), warnings);
    }

    /** Checks and locks the directory, and sets aside what an earlier attempt at this night could not deliver. */
    private void prepare(Problems problems, String locked) throws IOException {
        retraining = request.check(hadoop, problems);
        if (request.resumes() && problems.isEmpty()) {
            application.lockBatch(locked);
        }
        if (retraining.isPresent()) {
            retraining.get().setAsideUndelivered(console);
        }
    }

    private ExitCode doWhatIsMissing(BatchPlan plan) throws IOException, InterruptedException {
        Map<Batch.Run, PlannedRun> toDo = new LinkedHashMap<>();
        for (Map.Entry<Batch.Run, PlannedRun> entry : plan.runs().entrySet()) {
            Optional<BatchResult> before = result(entry.getKey(), entry.getValue());
            before.ifPresentOrElse(report::alreadyDone, () -> toDo.put(entry.getKey(), entry.getValue()));
        }
        Set<Batch.Run> toSimulate = plan.toSimulate().keySet();
        for (Map.Entry<Batch.Run, PlannedSimulation> entry : plan.simulations().entrySet()) {
            if (!toSimulate.contains(entry.getKey())) {
                report.alreadyDone(
                        BatchResult.read(entry.getKey(), entry.getValue().existingDirectory()));
            }
        }
        if (toDo.isEmpty() && toSimulate.isEmpty() && plan.untrainable().isEmpty()) {
            wasDone = true;
            console.println("Batch " + request.id() + " is done; nothing to resume");
            BatchDirectory directory = BatchDirectory.open(hadoop, request.output(), request.id());
            if (directory.files().has(Report.FILE)) {
                comparison = compare(directory);
            } else { // the driver was killed after the last run
                writeResults(directory);
            }
            report.print(comparison);
            return ExitCode.DONE;
        }
        application.checkOutput(toDo.values());
        batch.notes().forEach(console::println);
        BatchWarnings warnings = new BatchWarnings(console, batch.runs().size());
        warnings.announce(plan.announcements(toDo));
        ExitCode exitCode =
                application.<InterruptedException>train(warnings.console(), launcher -> train(launcher, plan, toDo));
        warnings.printRepeats();
        report.print(comparison);
        return exitCode;
    }

    /** Returns what an earlier attempt at the batch has brought, or nothing if the run must be done. */
    private Optional<BatchResult> result(Batch.Run run, PlannedRun plan) throws IOException {
        Optional<BatchResult> before = BatchPlan.kept(batch, run, plan);
        if (before.isPresent() && before.get().is(RunStatus.DONE)) {
            EndedRuns.finish(plan);
        }
        return before;
    }

    private ExitCode train(RunLauncher launcher, BatchPlan plan, Map<Batch.Run, PlannedRun> toDo)
            throws IOException, InterruptedException {
        JavaSparkContext context = launcher.context();
        BatchDirectory directory = request.resumes()
                ? BatchDirectory.open(hadoop, request.output(), request.id())
                : BatchDirectory.create(hadoop, request.output(), request.id());
        console.println("Batch directory " + directory.path());
        SparkContexts.tab(context).ifPresent(console::println);
        if (!context.isLocal()) {
            context.setCheckpointDir(launcher.scratch() + "/lineage");
        }
        BatchCommands commands = request.commands().apply(context.master());
        directory.files().write(BatchCommands.FILE, out -> out.write(commands.toJson()));
        report.begin(toDo.size() + plan.toSimulate().size() + plan.untrainable().size());
        BatchFollower follower =
                new BatchFollower(context.sc(), request, directory.files(), commands, report.results());
        follower.start(
                launcher,
                plan.runs().entrySet().stream()
                        .filter(run -> !toDo.containsKey(run.getKey()))
                        .map(Map.Entry::getValue)
                        .toList());
        try {
            BatchExecution.Observer observer = result -> {
                follower.ended(result);
                report.ended(result, figure(directory, result));
                directory.write(report.schema(), report.rows());
            };
            for (BatchResult failed : plan.untrainable()) {
                observer.ended(failed);
            }
            BatchExecution execution = new BatchExecution(launcher, request.parallel(), retraining, follower);
            Map<Batch.Run, PlannedRun> alone = new LinkedHashMap<>(toDo);
            batch.contests().forEach(contest -> contest.runs().forEach(alone::remove));
            execution.simulate(plan.toSimulate(), observer);
            execution.run(alone, observer);
            for (Batch.Contest contest : batch.contests()) {
                new ContestExecution(contest, execution, launcher, console, plan.runs(), toDo).run(observer);
            }
        } finally {
            try {
                writeResults(directory);
            } finally {
                Optional<Comparison> followed = follower.end();
                comparison = comparison.or(() -> followed);
            }
        }
        return launcher.interruption().requested() && !report.isComplete() ? ExitCode.INTERRUPTED : report.exitCode();
    }

    private static Optional<String> figure(BatchDirectory directory, BatchResult result) {
        try {
            return result.summary() == null
                    ? Optional.empty()
                    : RunResult.read(directory.files().subdirectory(result.run().label()))
                            .figure();
        } catch (InvalidInputException e) { // the report warns of a damaged run
            return Optional.empty();
        }
    }

    private Optional<Comparison> compare(BatchDirectory directory) throws IOException {
        try {
            return Optional.of(ComparisonReport.read(List.of(directory.files())).comparison());
        } catch (InvalidInputException e) {
            e.problems().forEach(problem -> console.println(Notice.warning("The runs are not compared. " + problem)));
            return Optional.empty();
        }
    }

    private void writeResults(BatchDirectory directory) throws IOException {
        directory.write(report.schema(), report.rows());
        directory.writeParquet(
                report.schema(), request.night().map(night -> BatchDirectory.cells(request.name(), night)));
        comparison = ReportWriter.tryWrite(directory.files()).map(written -> ((ComparisonReport) written).comparison());
    }
}
