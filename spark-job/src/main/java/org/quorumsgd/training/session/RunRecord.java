package org.quorumsgd.training.session;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.Keys;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.measure.ImplicitMomentum;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.platform.driver.Versions;
import org.quorumsgd.report.WayOn;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Faults;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.Restart;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.StalenessHistogram;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TimeParts;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.RecordedRun;
import org.quorumsgd.training.plan.Replay;
import org.quorumsgd.training.workload.LoadedWorkload;
import org.quorumsgd.vector.VectorStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps manifest, summary, quorum vector and model of a run directory true from its beginning to its end. */
final class RunRecord {
    private static final Logger LOG = LoggerFactory.getLogger(RunRecord.class);

    private final RunDirectory directory;
    private final Experiment experiment;
    private final LoadedWorkload loaded;
    private final RunEvents events;
    private final ExecutorReports executors;
    private Manifest manifest;
    private String quorumSha256 = "";
    private @Nullable Summary summary;
    private Optional<EvaluationReport> evaluation = Optional.empty();
    private Optional<StalenessHistogram> staleness = Optional.empty();
    private Optional<UsefulAgents> useful = Optional.empty();
    private Optional<ImplicitMomentum.Estimate> momentum = Optional.empty();

    RunRecord(
            RunDirectory directory,
            PlannedRun plan,
            LoadedWorkload loaded,
            RunEvents events,
            ResumePoint from,
            ExecutorReports executors)
            throws IOException {
        this.executors = executors;
        this.directory = directory;
        this.experiment = plan.experiment();
        this.loaded = loaded;
        this.events = events;
        Home home = events.home();
        Configuration configuration = experiment.configuration();
        Map<String, String> versions = new LinkedHashMap<>(Versions.components());
        versions.putAll(experiment.workload().versions());
        Map<String, String> computing = new LinkedHashMap<>(home.computing());
        computing.putAll(experiment.workload().computing());
        Manifest made = new Manifest(
                plan.id(),
                configuration.value(Keys.NAME),
                RunStatus.RUNNING,
                null,
                from.begun(),
                from.resumptions(),
                null,
                configuration.value(Keys.AGENTS),
                loaded.problem().dimension(),
                from.lateReports(),
                plan.replay().map(Replay::run).orElse(null),
                configuration.value(Keys.SEED),
                Versions.commit(),
                versions,
                computing,
                home.cluster(),
                loaded.dataSha256(),
                configuration.sha256(),
                configuration.asMap(),
                plan.choicesWithPlacement(),
                experiment.workload().dataChecksums(),
                from.continuation().flatMap(Continuation::begunWith).orElse(null),
                from.continuation().map(Continuation::quirks).orElse(Set.of()));
        this.manifest = executors.resumed(made, from);
    }

    RunEvents events() {
        return events;
    }

    void begin() throws IOException {
        directory.write(manifest);
        if (!loaded.decisions().isEmpty() && RecordedRun.of(directory).table().isEmpty()) {
            for (Map.Entry<String, byte[]> file : loaded.decisions().entrySet()) {
                directory.write(file.getKey(), out -> out.write(file.getValue()));
            }
        }
        experiment.workload().recordFunctions(directory);
        events.started(
                directory.files().isInBatch() ? manifest.runId() : manifest.name(),
                manifest,
                experiment,
                directory.files());
    }

    /** Writes the delivered model in all its forms. */
    void trained(TrainingRun.Outcome outcome, VectorStore store) throws IOException {
        quorumSha256 = new SaveModel(directory, loaded.modelFiles().apply(outcome.task()), outcome.model()).in(store);
    }

    /** Writes the final evaluation of the delivered model. */
    void evaluated(EvaluationReport report) throws IOException {
        directory.write(EvaluationReport.FILE, out -> out.write(report.toJson()));
        evaluation = Optional.of(report);
    }

    void end(TrainingRun.Outcome outcome, TrainingLoop loop, TimeParts time, List<String> slowExecutors)
            throws IOException {
        List<Restart> restarts = manifest.resumptions().stream()
                .flatMap(each -> Stream.ofNullable(each.restart()))
                .toList();
        summary = summary(
                outcome,
                loop,
                time,
                restarts.isEmpty() && slowExecutors.isEmpty() ? null : new Faults(restarts, slowExecutors));
        directory.write(summary);
        events.summarized(summary, evaluation);
        endManifest(outcome.status(), outcome.failure());
    }

    /** Takes in the staleness of all commits, where it is known. */
    void counted(Optional<StalenessHistogram> histogram) {
        staleness = histogram.filter(counts -> counts.commits() > 0);
    }

    void measured(UsefulAgents agents) {
        useful = Optional.of(agents);
    }

    /** Takes in what asynchrony did to the centre's path, where it can be told. */
    void fitted(Optional<ImplicitMomentum.Estimate> estimate) {
        momentum = estimate;
    }

    /** Takes in late reports and the agents' kernels. What decides whether the run is bit-exact is written at once. */
    void completed(RoundRecord round) {
        Manifest before = manifest;
        manifest = executors.after(round, manifest);
        long late = round.reports().stream()
                .filter(report -> report.staleness() > 0)
                .count();
        if (late > 0) {
            manifest = manifest.withLateReports(manifest.lateReports() + late);
        }
        if (manifest.bitExact() != before.bitExact() || !manifest.computing().equals(before.computing())) {
            try {
                directory.write(manifest);
            } catch (IOException e) {
                LOG.warn("The manifest says only at the end whether the run is bit-exact: {}", e.getMessage());
            }
        }
    }

    /** Notes what ended the run before its time; what goes wrong in noting it is added to {@code cause}. */
    void fail(Throwable cause) {
        if (manifest.status() == RunStatus.RUNNING) {
            try {
                endManifest(
                        RunStatus.FAILED,
                        cause.toString()
                                .lines()
                                .findFirst()
                                .orElse(cause.getClass().getName()));
            } catch (IOException | RuntimeException e) {
                cause.addSuppressed(e);
            }
        }
    }

    /** Returns what the run prints when it ends. */
    String closingText(TrainingRun.Outcome outcome) throws IOException {
        if (summary == null) {
            throw new IllegalStateException("the run has not ended");
        }
        ClosingText text = new ClosingText(
                outcome,
                summary,
                evaluation,
                NextSteps.of(directory.files()),
                WayOn.of(manifest.status().name().toLowerCase(Locale.ROOT), directory.files()));
        return experiment.configuration().value(Keys.DATA_FORMAT) == DataFormat.TABLE
                ? text.forTable()
                : text.forOtherData();
    }

    private void endManifest(RunStatus status, @Nullable String failure) throws IOException {
        manifest = manifest.ended(status, Instant.now(), failure);
        directory.write(manifest);
        events.ended(manifest);
    }

    private Summary summary(TrainingRun.Outcome outcome, TrainingLoop loop, TimeParts time, @Nullable Faults faults) {
        MeasuredRound last = outcome.last();
        EvaluationSums validation = outcome.validation();
        EvaluationSums test = outcome.test();
        return new Summary(
                outcome.status(),
                algorithm(),
                experiment.configuration().value(Keys.AGENTS),
                loop.rounds(),
                loop.step(),
                experiment.length().epochs(loop.step()),
                last == null ? null : (Double) last.record().trainLoss(),
                measured(validation, validation.meanLoss()),
                errorRate(validation),
                measured(test, test.meanLoss()),
                errorRate(test),
                last == null ? null : (Double) last.record().synchronization().spread(),
                last == null ? null : (Double) outcome.imagesPerSecond(),
                Double.isNaN(outcome.overheadFraction()) ? null : (Double) outcome.overheadFraction(),
                last == null ? null : (Double) outcome.evaluationFraction(),
                outcome.seconds(),
                quorumSha256,
                staleness.map(StalenessHistogram::mean).orElse(null),
                staleness.map(StalenessHistogram::rootMeanSquare).orElse(null),
                staleness.map(StalenessHistogram::largest).orElse(null),
                momentum.map(ImplicitMomentum.Estimate::momentum).orElse(null),
                momentum.map(ImplicitMomentum.Estimate::standardError).orElse(null),
                outcome.task().map(task -> Metric.byKey(task.metrics(test))).orElse(Map.of()),
                delivery(outcome),
                evaluation.map(EvaluationReport::beatsConstant).orElse(null),
                time,
                outcome.task()
                        .filter(task -> validation.count() > 0)
                        .map(task -> Metric.byKey(task.metrics(validation)))
                        .orElse(Map.of()),
                useful.map(UsefulAgents::count).orElse(null),
                faults);
    }

    private DeliveredModel delivery(TrainingRun.Outcome outcome) {
        boolean refits = experiment.configuration().value(Keys.SELECTION_REFIT) && outcome.status() == RunStatus.DONE;
        return refits ? outcome.delivery().withFinalModel() : outcome.delivery();
    }

    private static @Nullable Double measured(EvaluationSums sums, double value) {
        return sums.count() > 0 ? (Double) value : null;
    }

    private static @Nullable Double errorRate(EvaluationSums sums) {
        return Double.isNaN(sums.errorRate()) ? null : (Double) sums.errorRate();
    }

    private String algorithm() {
        return experiment.configuration().algorithm();
    }
}
