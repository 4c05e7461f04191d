package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.WorkerNotes;
import org.quorumsgd.engine.sharding.ShardsLostException;
import org.quorumsgd.ensemble.DivergedException;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.model.evaluation.FinalEvaluation;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.selection.Explosion;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.store.Checkpoint;
import org.quorumsgd.store.Checkpoints;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Replay;
import org.quorumsgd.training.workload.LoadedWorkload;
import org.quorumsgd.vector.VectorStore;

/** One training run inside a Spark context, from its first job to its last file. */
final class TrainingSession {
    private final Home home;
    private final Experiment experiment;
    private final Configuration configuration;
    private final LoadedWorkload loaded;
    private final RunDirectory directory;
    private final Checkpoints checkpoints;
    private final RunRecord record;
    private final PlannedRun plan;
    private final RunOpening opening;
    private final ResumePoint from;
    private final RunConsole console;
    private final CouplingWatch watch;
    private final RunWarnings warnings;
    private final RunClock clock;
    private final Restarts restarts;
    private final Explosion explosion;

    /** It follows every coordinate, so not in a sharded run. */
    private Optional<LoadedWorkload.Comparison> theory = Optional.empty();

    TrainingSession(
            Home home,
            PlannedRun plan,
            LoadedWorkload loaded,
            RunDirectory directory,
            Checkpoints checkpoints,
            ResumePoint from,
            RunConsole console,
            Restarts restarts)
            throws IOException {
        this.restarts = restarts;
        restarts.tabLacksEarlierRounds |= from.comesFromElsewhere(home);
        this.explosion = new Explosion(from.checkpoint().map(Checkpoint::growth).orElse(null));
        this.home = home;
        this.clock = new RunClock(from.since());
        this.plan = plan.placed(home.placement(plan, directory.path().getParent()));
        this.experiment = plan.experiment();
        this.configuration = experiment.configuration();
        this.loaded = loaded;
        this.directory = directory;
        this.checkpoints = checkpoints;
        RunEvents events = new RunEvents(home, FinalTraining.uniqueId(directory, plan.id()));
        this.warnings = new RunWarnings(plan, directory, console, events);
        this.opening = new RunOpening(plan, loaded, console, warnings);
        this.watch = new CouplingWatch(experiment, warnings);
        this.record = new RunRecord(directory, this.plan, loaded, events, from, new ExecutorReports(plan, warnings));
        this.from = from;
        this.console = console;
    }

    /** Trains until the end, or until an interruption after the round that it falls into. */
    ExitCode run(Interruption interruption) throws IOException {
        record.begin();
        opening.print(directory, home, from);
        try (WorkerNotes workers = new WorkerNotes(labels().runId(), warnings::add)) {
            opening.warn(home, from);
            return train(interruption);
        } catch (ShardsLostException lost) {
            Optional<RuntimeException> end = restarts.after(lost);
            end.ifPresent(this::fail);
            throw end.orElse(lost);
        } catch (Throwable e) { // Spark's exceptions are checked but not declared, and no memory left is an Error
            fail(e);
            throw e;
        } finally {
            interruption.setUnsaved(false);
        }
    }

    private void fail(Throwable cause) {
        record.fail(cause);
        home.track(directory);
    }

    private ExitCode train(Interruption interruption) throws IOException {
        Ensembles inSpark = home.ensembles(labels(), plan, restarts.residents);
        TrainingRun.Outcome outcome;
        TrainingLoop loop;
        try (Exchange exchange = Exchange.begin(
                experiment,
                loaded.problem(),
                inSpark,
                from.checkpoint(),
                plan.replay().map(Replay::order))) {
            if (exchange.store() == VectorStore.HEAP) {
                theory = loaded.comparison().map(Supplier::get);
            } else {
                SaveModel.requireShared(directory, exchange.store());
            }
            exchange.awaitWorkers();
            new RunForecast(experiment, directory, record.events(), console).tell(exchange);
            outcome = train(exchange, interruption);
            record.fitted(exchange.implicitMomentum());
            if (outcome.status() == RunStatus.DONE) {
                if (configuration.rule().takesMomentum()) {
                    UsefulAgents.of(directory)
                            .ifPresent(useful -> tell(useful, exchange.loop().step()));
                }
                try {
                    watch.delivered(exchange, outcome.validation());
                } catch (ShardsLostException e) { // a warning is not worth training again
                    console.note("The delivered model is not compared with the agents' own: " + e.getMessage());
                }
                evaluate(exchange, outcome);
            }
            loop = exchange.loop();
        }
        restarts.residents.close(); // The delivery needs their memory.
        if (outcome.status() == RunStatus.DONE) {
            long step = experiment.length().steps(outcome.delivery().epoch());
            for (Notice notice : experiment.workload().deliver(loaded, directory, outcome.validation(), step)) {
                if (notice.isWarning()) {
                    warnings.add(notice.text());
                } else {
                    console.println(notice.text());
                }
            }
        }
        return end(outcome, loop, interruption);
    }

    /** A run that has stopped early has not lacked steps. */
    private void tell(UsefulAgents useful, long steps) {
        record.measured(useful);
        if (steps >= experiment.length().plannedSteps(configuration)) {
            useful.warning(experiment.agents(), steps, experiment.length().epochs(steps))
                    .ifPresent(warnings::addUnlessNested);
        }
    }

    /** Evaluates the delivered model on the test split, or on the validation split if there is none. */
    private void evaluate(Exchange exchange, TrainingRun.Outcome outcome) throws IOException {
        Split split = outcome.test().count() > 0 ? Split.TEST : Split.VALIDATION;
        EvaluationSums known = split == Split.TEST ? outcome.test() : outcome.validation();
        Optional<Task> task = outcome.task();
        if (task.isPresent() && known.count() > 0) {
            RandomStreams streams = new RandomStreams(configuration.value(Keys.SEED));
            List<HeldOutProfile> profiles = new ArrayList<>();
            EvaluationReport report = new FinalEvaluation(
                            task.get(),
                            streams,
                            experiment.agents(),
                            outcome.delivery().members(),
                            experiment.workload().time(),
                            ShownColumns.of(directory.files()))
                    .of(exchange.agents(), outcome.model(), split, known, profiles::add);
            for (HeldOutProfile profile : profiles) {
                directory.write(HeldOutProfile.FILE, out -> out.write(profile.toJson()));
            }
            record.evaluated(report);
            report.warning().ifPresent(warnings::keep);
        }
    }

    private ExitCode end(TrainingRun.Outcome outcome, TrainingLoop loop, Interruption interruption) throws IOException {
        warnings.write();
        record.end(outcome, loop, clock.read(), restarts.slow.named());
        // A run that only pauses is told of when it has ended.
        if (outcome.status() != RunStatus.INTERRUPTED || interruption.requested()) {
            ReportWriter.tryWrite(directory.files());
            home.track(directory);
        }
        if (outcome.status() == RunStatus.DONE) {
            directory.clearCheckpoints(); // last: see EndedRuns.finish
        }
        console.println(record.closingText(outcome));
        theory.ifPresent(comparison -> console.println(comparison.text()));
        return exitCode(outcome);
    }

    private JobLabels labels() {
        String id = record.events().runId();
        return new JobLabels(id, console.runName(configuration.value(Keys.NAME), id), experiment.plannedRounds());
    }

    /** Tables are complete, Parquet included, when this returns. */
    private TrainingRun.Outcome train(Exchange exchange, Interruption interruption) throws IOException {
        TrainingLoop loop = exchange.loop();
        OwnMetrics ownMetrics = new OwnMetrics(warnings);
        try (CheckpointWriter checkpoint = new CheckpointWriter(
                        checkpoints,
                        exchange,
                        experiment,
                        home,
                        clock,
                        restarts,
                        explosion,
                        !from.resumptions().isEmpty());
                RunTables tables = new RunTables(experiment, directory, checkpoints, from.checkpoint());
                Progress progress = console.progress(configuration.value(Keys.NAME), experiment.plannedRounds())) {
            clock.continues(tables.wallSecondsBefore());
            recallEarlierRounds();
            TrainingRun training = new TrainingRun(
                    exchange,
                    loaded,
                    experiment,
                    from.checkpoint().map(Checkpoint::selection).orElse(Selection.START),
                    plan.pauseAfter(),
                    interruption,
                    warnings,
                    home.slots(),
                    tables.wallSecondsBefore(),
                    clock);
            TrainingRun.Outcome outcome = training.run(round -> {
                theory.ifPresent(comparison -> comparison.completed(round.record(), loop.quorum()));
                restarts.completed(loop.rounds());
                if (round.record().asynchrony() == null
                        && configuration.value(Keys.BATCH_SIZES).isEmpty()) {
                    restarts.slow.after(round.record().reports()).forEach(warnings::add);
                }
                record.completed(round.record());
                tables.completed(round.record(), exchange.commits());
                RoundDetail detail = round.detail();
                if (detail != null) {
                    Map<String, Double> own = ownMetrics.completed(round);
                    loop.ruleNumbers().forEach((name, value) -> own.put("rule_" + name, value));
                    Row row = tables.append(round, detail, own);
                    watch.completed(round, row); // first, so that the log's alarm does not repeat its warning
                    record.events().completed(row, round.record(), detail, own);
                    progress.show(round, training.plannedRounds());
                }
                requireNoExplosion(round.record());
                interruption.setUnsaved(true);
                // None after the last round: a run that went on from there would have measured none.
                if (!training.hasEnded()) {
                    checkpoint.saveIfDue(round, tables, training.selection());
                    interruption.setUnsaved(!checkpoint.isCurrent());
                    if (checkpoint.isCurrent() && !interruption.requested()) {
                        restartIfSlotsAreMissing(exchange);
                    }
                }
            });
            if (outcome.status() == RunStatus.INTERRUPTED) {
                clock.enter(RunClock.Part.CHECKPOINTS);
                checkpoint.save(tables, training.selection());
                clock.enter(RunClock.Part.DELIVERY);
            }
            record.counted(tables.staleness());
            record.trained(outcome, exchange.store()); // before the tables end, for nothing there may cost the model
            return outcome;
        }
    }

    private void recallEarlierRounds() throws IOException {
        if (restarts.tabLacksEarlierRounds && from.checkpoint().isPresent()) {
            Checkpoint checkpoint = from.checkpoint().get();
            RecalledRounds.Tables tables =
                    (schema, consumer) -> checkpoints.rows(checkpoint, schema).forEach(consumer);
            home.postAll(RecalledRounds.of(record.events().runId(), tables, RecalledRounds.MOST));
        }
        restarts.tabLacksEarlierRounds = false;
    }

    private void requireNoExplosion(RoundRecord round) {
        Synchronization agents = round.synchronization();
        explosion.after(round.trainLoss(), agents.centreNorm(), agents.spread()).ifPresent(how -> {
            throw new DivergedException("Diverged in round " + (round.round() + 1) + ": " + how);
        });
    }

    /** Spread agents cannot share a slot, so they continue as sharded ones. */
    private void restartIfSlotsAreMissing(Exchange exchange) {
        if (exchange.store() == VectorStore.HEAP && home.shardsForMissingSlots(plan)) {
            throw ShardsLostException.planned("Task slots are missing");
        }
    }

    private static ExitCode exitCode(TrainingRun.Outcome outcome) {
        return switch (outcome.status()) {
            case DONE -> ExitCode.DONE;
            case DIVERGED -> ExitCode.DIVERGED;
            case INTERRUPTED -> ExitCode.INTERRUPTED;
            case RUNNING, FAILED, STOPPED -> ExitCode.FAILED;
        };
    }
}
