package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.batch.BatchExecution;
import org.quorumsgd.batch.BatchNotification;
import org.quorumsgd.batch.BatchReport;
import org.quorumsgd.batch.BatchResult;
import org.quorumsgd.batch.ContestExecution;
import org.quorumsgd.batch.FormerBehaviour;
import org.quorumsgd.batch.LastNight;
import org.quorumsgd.batch.NightsWriter;
import org.quorumsgd.batch.Registration;
import org.quorumsgd.batch.Retraining;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.ProblemsByRun;
import org.quorumsgd.driver.ExitCode;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.files.BatchDirectory;
import org.quorumsgd.files.BatchLock;
import org.quorumsgd.files.HadoopDirectory;
import org.quorumsgd.files.ReportWriter;
import org.quorumsgd.report.WarningsFile;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.session.GpuCheck;
import org.quorumsgd.session.PlannedRun;
import org.quorumsgd.session.RunConsole;
import org.quorumsgd.session.RunLauncher;
import org.quorumsgd.session.SparkApplication;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorum batch CONF}: the runs of a grid or list, in one Spark application. */
@Command(
        name = "batch",
        description = "Runs the hyperparameter sweep in the batch section of a configuration, and compares the runs.",
        mixinStandardHelpOptions = true)
final class BatchCommand implements Callable<Integer> {
    @Mixin
    private BatchOptions options = new BatchOptions();

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description =
                    "Number of runs that train at once and share the cores; results do not depend on it. Default: on one machine, as many as cores and memory allow; on a cluster 1, or one per core for runs that are a single task (placement).")
    private @Nullable Integer parallel;

    @Option(
            names = Retraining.ACCEPT,
            description =
                    "Delivers tonight's retrained models even if the gate would refuse them, because the change in the data is real.")
    private boolean acceptsChange;

    private Optional<Retraining> retraining = Optional.empty();
    /** The retrained runs that cannot begin tonight. */
    private final List<BatchResult> untrainable = new ArrayList<>();

    private final PrintStream console = System.out;
    /** What the batch's page says first. */
    private List<String> verdict = List.of();

    /** Not before it is needed: picocli makes this object whichever command is given. */
    private org.apache.hadoop.conf.@Nullable Configuration hadoop;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Instant start = Instant.now();
        Optional<BatchNotification> notification = options.notification();
        notification.ifPresent(BatchNotification::hideFromRecords);
        String id = options.idOfRefused();
        String directory = "";
        BatchNotification.End end;
        try {
            Batch batch = options.load();
            String output = options.output(batch);
            id = options.id(batch, start);
            directory = new org.apache.hadoop.fs.Path(output, id).toString();
            try (SparkApplication application = SparkApplication.ofTraining(id, hadoop(), output)) {
                end = end(application, batch, output, id, start);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            BatchNotification.End failed = new BatchNotification.End(
                    Quorum.exitCodeOf(e), Map.of(), List.of(), List.of(), Quorum.explanation(e), List.of());
            if (notification.isPresent()) {
                notification.get().send(id, directory, failed);
            }
            throw e;
        }
        if (notification.isPresent()) {
            notification.get().send(id, directory, end);
        }
        return end.exitCode().code;
    }

    private BatchNotification.End end(
            SparkApplication application, Batch batch, String output, String id, Instant start)
            throws IOException, InterruptedException {
        Map<Batch.Run, PlannedRun> plans = plan(batch, output, id, application.gpuCheck(RunConsole.talking(console)));
        // All nights of a batch have one lock, other batches one each.
        String locked = options.night().isPresent() ? RunIds.safe(options.name(batch)) : id;
        try (BatchLock lock = BatchLock.take(hadoop(), output, locked, start)) {
            BatchReport report = new BatchReport(batch, console);
            ExitCode exitCode = doWhatIsMissing(application, batch, plans, output, id, report);
            List<String> changes = options.night()
                    .map(night -> NightsWriter.tryWrite(hadoop(), output, locked, night, console))
                    .orElse(List.of());
            HadoopDirectory directory = HadoopDirectory.of(hadoop(), output + "/" + id);
            List<String> warnings = new ArrayList<>(
                    retraining.isPresent()
                            ? Registration.ofLastGood(retraining.get().publish(console))
                            : Registration.ofExperiments(plans.values()));
            if (retraining.isPresent()) {
                Registration.staleAlias(retraining.get()).ifPresent(warnings::add);
            }
            warnings.forEach(warning -> console.println(Notice.warning(warning)));
            if (directory.exists()) {
                warnings.addAll(WarningsFile.readAll(directory.subdirectories()));
            }
            return new BatchNotification.End(exitCode, report.counts(), verdict, changes, report.failures(), warnings);
        }
    }

    private ExitCode doWhatIsMissing(
            SparkApplication application,
            Batch batch,
            Map<Batch.Run, PlannedRun> plans,
            String output,
            String id,
            BatchReport report)
            throws IOException, InterruptedException {
        Map<Batch.Run, PlannedRun> toDo = new LinkedHashMap<>();
        for (Map.Entry<Batch.Run, PlannedRun> entry : plans.entrySet()) {
            Optional<BatchResult> before = result(batch, entry.getKey(), entry.getValue());
            before.ifPresentOrElse(report::alreadyDone, () -> toDo.put(entry.getKey(), entry.getValue()));
        }
        if (toDo.isEmpty() && untrainable.isEmpty()) {
            console.println("Batch " + id + " is done; nothing to resume");
            report.printTable();
            return ExitCode.DONE;
        }
        application.checkOutput(toDo.values());
        Optional<String> cells = options.night().map(night -> BatchDirectory.cells(options.name(batch), night));
        batch.notes().forEach(console::println);
        if (!toDo.isEmpty()) {
            RunLauncher.announce(
                    toDo.values().stream().map(PlannedRun::experiment).toList(), console);
        }
        Set<String> noted = ConcurrentHashMap.newKeySet();
        RunConsole notes = RunConsole.brief(line -> {
            if (noted.add(line)) {
                console.println(line);
            }
        });
        ExitCode exitCode = application.<InterruptedException>train(
                notes, launcher -> run(launcher, batch, plans, toDo, output, id, cells, report));
        report.printTable();
        console.println();
        verdict.forEach(line -> console.println(PlainLine.of(line)));
        return exitCode;
    }

    /** What an earlier attempt at the batch has brought; nothing where it must be done (again). */
    private static Optional<BatchResult> result(Batch batch, Batch.Run run, PlannedRun plan) throws IOException {
        if (!plan.resumed() || (plan.isDone() && !plan.isComplete())) {
            return Optional.empty();
        }

        BatchResult before = BatchResult.read(run, plan.existingDirectory());
        if (before.is(RunStatus.DONE)) {
            RunLauncher.finish(plan);
        }
        return Optional.of(before)
                .filter(result -> result.is(RunStatus.DONE)
                        || result.is(RunStatus.DIVERGED)
                        || competes(batch, run) && result.is(RunStatus.STOPPED));
    }

    private static boolean competes(Batch batch, Batch.Run run) {
        return batch.contests().stream().anyMatch(contest -> contest.runs().contains(run));
    }

    private ExitCode run(
            RunLauncher launcher,
            Batch batch,
            Map<Batch.Run, PlannedRun> plans,
            Map<Batch.Run, PlannedRun> toDo,
            String output,
            String id,
            Optional<String> cells,
            BatchReport report)
            throws IOException, InterruptedException {
        JavaSparkContext context = launcher.context();
        BatchDirectory directory = options.resume()
                ? BatchDirectory.open(hadoop(), output, id)
                : BatchDirectory.create(hadoop(), output, id);
        console.println("Batch directory " + directory.path());
        RunLauncher.tab(context).ifPresent(console::println);
        if (!context.isLocal()) {
            context.setCheckpointDir(directory.lineage().toString());
        }
        byte[] commands = options.commands(batch, id, context.master()).toJson();
        directory.files().write(BatchCommands.FILE, out -> out.write(commands));
        report.begin(toDo.size() + untrainable.size());
        try {

            BatchExecution.Observer observer = result -> {
                report.ended(result);
                directory.write(report.schema(), report.rows());
            };
            for (BatchResult failed : untrainable) {
                observer.ended(failed);
            }
            BatchExecution execution = new BatchExecution(launcher, Optional.ofNullable(parallel), retraining);
            Map<Batch.Run, PlannedRun> alone = new LinkedHashMap<>(toDo);
            batch.contests().forEach(contest -> contest.runs().forEach(alone::remove));
            execution.run(alone, observer);
            for (Batch.Contest contest : batch.contests()) {
                new ContestExecution(contest, execution, launcher, console, plans, toDo).run(observer);
            }
        } finally {
            directory.write(report.schema(), report.rows());
            directory.writeParquet(report.schema(), cells);
            directory.clearLineage();
            verdict = ReportWriter.tryWrite(directory.files());
        }
        return launcher.interruption().requested() && !report.isComplete() ? ExitCode.INTERRUPTED : report.exitCode();
    }

    /** Everything that can be wrong with any run, found before the first begins. */
    private Map<Batch.Run, PlannedRun> plan(Batch batch, String output, String id, GpuCheck gpus) throws IOException {
        Problems problems = new Problems();
        options.check(problems);
        if (parallel != null && !(parallel >= 1)) {
            problems.invalid("--parallel", parallel, "a whole number >= 1");
        }
        if (options.resume()) {
            BatchDirectory.checkResumed(hadoop(), output, id, problems);
        } else {
            BatchDirectory.check(hadoop(), output, id, problems);
        }
        boolean outputIsGood = problems.isEmpty();
        if (outputIsGood) {
            prepareRetraining(batch, output, problems);
        }
        String runsOutput = new org.apache.hadoop.fs.Path(output, id).toString();
        ProblemsByRun byRun = new ProblemsByRun(batch.runs().size());
        FormerBehaviour former = outputIsGood && options.resume()
                ? FormerBehaviour.of(batch, hadoop(), runsOutput)
                : FormerBehaviour.NONE;
        Map<Batch.Run, Configuration> checked = outputIsGood ? checkGpus(batch, former, runsOutput, gpus) : Map.of();
        Map<Batch.Run, PlannedRun> plans = new LinkedHashMap<>();
        for (Batch.Run run : batch.runs()) {
            try {
                Configuration configuration =
                        started(batch, run.label(), checked.getOrDefault(run, run.configuration()), output);
                if (outputIsGood) {
                    plans.put(run, plan(run.label(), configuration, runsOutput));
                } else {
                    Experiment.prepare(configuration, hadoop());
                }
            } catch (InvalidInputException e) {
                if (retraining.isPresent() && retraining.get().isDueToReplace(run.label()) && !competes(batch, run)) {
                    untrainable.add(BatchResult.failed(run, "Not trained: " + String.join("; ", e.problems())));
                } else {
                    byRun.addAll(run.label(), e);
                }
            }
        }
        for (Batch.Contest contest : batch.contests()) {
            for (Batch.Run run : contest.runs()) {
                if (plans.containsKey(run)) {
                    Problems late = new Problems();
                    ContestExecution.check(contest, plans.get(run).experiment(), late);
                    if (!late.isEmpty()) {
                        byRun.addAll(run.label(), new InvalidInputException(late.lines()));
                    }
                }
            }
        }
        byRun.addTo(problems);
        problems.throwIfAny();
        return plans;
    }

    /** Checks all runs before any of them reads its data, and returns their configurations. */
    private Map<Batch.Run, Configuration> checkGpus(Batch batch, FormerBehaviour former, String output, GpuCheck gpus)
            throws IOException {
        Map<Batch.Run, Configuration> checked = new LinkedHashMap<>();
        for (Batch.Run run : batch.runs()) {
            Configuration given = former.appliedTo(run.configuration());
            checked.put(run, options.resume() ? gpus.forResumedRun(given, output, run.label()) : gpus.forNewRun(given));
        }
        return checked;
    }

    private void prepareRetraining(Batch batch, String output, Problems problems) throws IOException {
        if (options.night().isPresent()) {
            retraining = Retraining.of(
                    batch,
                    nights(batch, output),
                    acceptsChange ? Retraining.OnChange.ACCEPT : Retraining.OnChange.REFUSE);
        }
        if (retraining.isPresent()) {
            retraining.get().setAsideUndelivered(console);
        } else if (acceptsChange) {
            problems.invalid("option", Retraining.ACCEPT, "it only with --date and start.from = last-night");
        }
    }

    /** Resolves {@code start.from = last-night}. The batch keeps that word, so that a run has the same cell every night. */
    private Configuration started(Batch batch, String label, Configuration configuration, String output)
            throws IOException {
        if (!configuration.startsFromLastNight() || options.night().isEmpty()) {
            return configuration;
        }
        Optional<String> from = nights(batch, output).of(label);
        if (from.isEmpty()) {
            console.println(label + " starts cold, because no earlier night has finished it");
        }
        return configuration.startingFrom(from);
    }

    private LastNight nights(Batch batch, String output) {
        return new LastNight(
                hadoop(), output, options.name(batch), options.night().orElseThrow());
    }

    private PlannedRun plan(String label, Configuration configuration, String output) throws IOException {

        return PlannedRun.check(
                        configuration, hadoop(), output, label, options.resume(), Optional.empty(), new Problems())
                .ofBatch();
    }

    private org.apache.hadoop.conf.Configuration hadoop() {
        if (hadoop == null) {
            hadoop = RunLauncher.hadoop();
        }
        return hadoop;
    }
}
