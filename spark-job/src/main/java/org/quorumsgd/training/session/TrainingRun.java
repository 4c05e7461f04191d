package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.SelectionMetric;
import org.quorumsgd.ensemble.DivergedException;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.ModelEvaluation;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.model.evaluation.Levelling;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.selection.Candidate;
import org.quorumsgd.selection.GroupChoice;
import org.quorumsgd.selection.LateProgress;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.selection.SelectionFigure;
import org.quorumsgd.selection.SelectionRules;
import org.quorumsgd.selection.TooFewSteps;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.LoadedWorkload;
import org.quorumsgd.training.workload.PlateauScheduler;
import org.quorumsgd.training.workload.RunLength;

/** Goes round and round until the planned end, an early stop, a pause, an interruption or a divergence, and tells what happened. */
final class TrainingRun {
    /** Who is told of every round. */
    @FunctionalInterface
    interface Observer {
        void completed(MeasuredRound round) throws IOException;
    }

    /**
     * How a run ended.
     *
     * @param last the last completed round, or null when there was none
     * @param model the delivered model
     * @param delivery which model that is
     * @param task what it predicts, after calibration
     * @param validation its results on the validation split; of an interrupted run that delivers its last model, those of the last evaluation
     * @param test the same on the test split; either is zero if there was no evaluation
     * @param failure why it diverged, or null
     * @param overheadFraction share of the rounds' wall time not spent in the agents' compute; NaN where agents go in their own time
     * @param evaluationFraction share of the wall time in which models were judged and gradients probed
     * @param imagesPerSecond over all rounds, evaluation not counted
     */
    record Outcome(
            RunStatus status,
            @Nullable MeasuredRound last,
            Model model,
            DeliveredModel delivery,
            Optional<Task> task,
            EvaluationSums validation,
            EvaluationSums test,
            @Nullable String failure,
            double overheadFraction,
            double evaluationFraction,
            double imagesPerSecond,
            double seconds) {}

    private final Configuration configuration;
    private final Optional<Task> task;
    private final Exchange exchange;
    private final TrainingLoop loop;
    private final List<ParameterBlock> blocks;
    private final int dimension;
    private final SelectionRules rules;
    private final Optional<PlateauScheduler> scheduler;
    private final RunLength length;
    private final long plannedAtStart;
    private final int logEveryRounds;
    private final long evaluateEverySteps;
    private final long probeEverySteps;
    private final long pauseAfter;
    private final Interruption interruption;
    private final RunWarnings warnings;
    private final int slots;
    private final RunClock clock;
    private final boolean delays;
    private final boolean hasTestData;
    private final boolean computesMetrics;
    private final long stepsBefore;
    private final double wallSecondsBefore;
    /** What the configuration says of a run that diverges. */
    private final String instability;

    private final long begin = System.nanoTime();
    private Selection selection;
    private boolean isAtLimit;
    private boolean hasMetLabel;
    private double roundSeconds;
    private double overheadSeconds;

    private EvaluationSums validation = EvaluationSums.ZERO;
    private EvaluationSums test = EvaluationSums.ZERO;

    TrainingRun(
            Exchange exchange,
            LoadedWorkload loaded,
            Experiment experiment,
            Selection resumed,
            long pauseAfter,
            Interruption interruption,
            RunWarnings warnings,
            int slots,
            double wallSecondsBefore,
            RunClock clock) {
        this.clock = clock;
        this.delays = experiment.delays();
        this.slots = slots;
        this.hasTestData = experiment.workload().hasTestData();
        this.computesMetrics = experiment.workload().computesMetrics();
        this.configuration = experiment.configuration();
        this.task = loaded.task();
        this.exchange = exchange;
        this.loop = exchange.loop();
        this.blocks = loaded.problem().blocks();
        this.dimension = loaded.problem().dimension();
        this.rules = experiment.selectionRules();
        this.scheduler = experiment.workload().optimiser().onPlateau();
        this.selection = resumed.in(exchange.store());
        exchange.retain(selection.parameters());
        this.length = experiment.length();
        this.plannedAtStart = length.planned(configuration);
        this.logEveryRounds = configuration.value(Keys.LOG_EVERY_ROUNDS);
        this.evaluateEverySteps = length.steps(configuration.value(Keys.EVALUATION_EVERY_EPOCHS));
        double probeEveryEpochs = configuration.value(Keys.PROBE_EVERY_EPOCHS);
        this.probeEverySteps = probeEveryEpochs > 0 ? length.steps(probeEveryEpochs) : Long.MAX_VALUE;
        this.pauseAfter = pauseAfter;
        this.interruption = interruption;
        this.warnings = warnings;
        this.instability = configuration.instability().map(why -> ". " + why).orElse("");
        this.stepsBefore = loop.step();
        this.wallSecondsBefore = wallSecondsBefore;
    }

    Outcome run(Observer observer) throws IOException {
        clock.enter(RunClock.Part.ROUNDS);
        MeasuredRound last = null;
        LateProgress progress = new LateProgress(plannedRounds(), selection);
        TooFewSteps tooFew = new TooFewSteps(configuration.value(Keys.EPOCHS));
        isAtLimit = loop.rounds() > 0 && reachesLimit();
        try {
            while (!hasEnded()) {
                if (interruption.requested() || scheduledRounds() >= pauseAfter) {
                    return outcome(RunStatus.INTERRUPTED, last, null);
                }
                MeasuredRound round = round();
                requireLabels(round.record());
                last = round.withoutVectors();
                observer.completed(round);
                progress.add(selection);
                tooFew.add(
                        round.epoch(),
                        round.record().trainLoss(),
                        round.validation().meanLoss());
            }
            if (last == null) { // resumed where it ends
                judge();
            }
        } catch (DivergedException e) {
            return outcome(RunStatus.DIVERGED, last, e.getMessage() + instability);
        }
        if (configuration.chosenKeys().contains(Keys.EPOCHS)) {
            if (configuration.value(Keys.MODEL_PRESET) == ModelPreset.TABLE) {
                progress.advice(configuration.value(Keys.EPOCHS)).ifPresent(warnings::advise);
            } else { // The trainer of a Python model has chosen them.
                tooFew.warning(loop.step()).ifPresent(warnings::addUnlessNested);
            }
        }
        return outcome(RunStatus.DONE, last, null);
    }

    /** A minibatch without labels has the loss 0 and no gradient. Of the rounds before a resume, only the validation rows tell. */
    private void requireLabels(RoundRecord round) {
        hasMetLabel |= round.trainLoss() != 0 || round.gradientNorm() != 0;
        boolean isKnown = stepsBefore == 0 || validation.count() == 0;
        if (hasEnded()
                && !hasMetLabel
                && isKnown
                && configuration.value(Keys.MODEL_PYTHON).isPresent()) {
            throw InvalidInputException.of("Invalid labels: none in any of the " + loop.step()
                    + " steps (expected some that the loss does not ignore; look at the label column and its masks)");
        }
    }

    /** Returns whether the run has done its planned rounds, has reached a limit or has used up its patience. */
    boolean hasEnded() {
        return loop.rounds() >= plannedRounds() || isAtLimit || rules.stops(selection);
    }

    long plannedRounds() {
        return loop.plannedRounds(plannedAtStart);
    }

    Selection selection() {
        return selection;
    }

    private MeasuredRound round() {
        long roundBegin = System.nanoTime();
        double awaited = clock.beginRound();
        double evaluatedBefore = clock.seconds(RunClock.Part.EVALUATION);
        long step = loop.step();
        long scheduled = scheduledRounds();
        OptionalDouble pull = loop.nextPull();
        OptionalDouble rateFactor = loop.nextRateFactor();
        boolean isLogDue = (loop.rounds() + 1) % logEveryRounds == 0;
        if (isLogDue) {
            exchange.expectDetail(blocks);
        }
        RoundRecord record = loop.advance(this::asEvaluation);
        double seconds =
                awaited + secondsSince(roundBegin) - (clock.seconds(RunClock.Part.EVALUATION) - evaluatedBefore);
        if (delays) {
            clock.stepsGoOnUntil(exchange::awaitWorkers);
        }
        isAtLimit = reachesLimit();
        boolean last = record.round() + 1 == plannedRounds() || isAtLimit;
        boolean judged = last || completesPeriod(scheduled, evaluateEverySteps);
        Optional<PlateauScheduler> due =
                scheduler.filter(own -> completesPeriod(scheduled, own.everyEpochs() * length.steps(1)));
        boolean validated = judged || due.isPresent();
        if (judged) {
            judge();
        } else if (validated) {
            validate();
        }
        due.ifPresent(this::step);
        GradientMeasures gradients =
                completesPeriod(scheduled, probeEverySteps) ? asEvaluation(exchange::gradientMeasures) : null;
        boolean logged =
                validated || gradients != null || !record.agentValidation().isEmpty() || isLogDue;
        long detailBegin = System.nanoTime();
        RoundDetail detail = logged ? exchange.detail(record, blocks) : null;
        seconds += secondsSince(detailBegin); // the agents wait for that too
        MeasuredRound round = new MeasuredRound(
                record,
                length.epochs(record.step()),
                wallSecondsBefore + secondsSince(begin),
                seconds,
                slots,
                length,
                Math.toIntExact(record.step() - step),
                pull,
                rateFactor,
                loop.usefulAgents(),
                validated ? validation : EvaluationSums.ZERO,
                judged ? test : EvaluationSums.ZERO,
                detail,
                gradients);
        clock.completed(round);
        roundSeconds += seconds;
        overheadSeconds += round.overheadSeconds();
        return round;
    }

    private boolean reachesLimit() {
        double seconds = wallSecondsBefore + secondsSince(begin);
        return loop.rounds() < plannedRounds()
                && length.period().exchangesBefore(loop.rounds())
                && (loop.rounds() >= configuration.value(Keys.STOP_AFTER_ROUND).orElse(Integer.MAX_VALUE)
                        || seconds
                                >= configuration.value(Keys.TIME_LIMIT_SECONDS).orElse(Double.POSITIVE_INFINITY));
    }

    private void validate() {
        validation = asEvaluation(() -> loop.evaluate(Split.VALIDATION));
        if (computesMetrics) {
            validation =
                    validation.plus(asEvaluation(() -> OwnMetrics.of(exchange.agents(), loop.reported(), loop.step())));
        }
    }

    private void step(PlateauScheduler own) {
        own.valueIn(validation)
                .ifPresentOrElse(
                        loop::stepScheduler,
                        () -> warnings.add(
                                "The model's ReduceLROnPlateau skips evaluations that have no " + own.monitor()));
    }

    /** A run that keeps its best model evaluates the test split only once, at its end. */
    private void judge() {
        validate();
        test = rules.keepsBest() || !hasTestData ? EvaluationSums.ZERO : asEvaluation(() -> loop.evaluate(Split.TEST));
        double figure = SelectionFigure.of(configuration, task, validation);
        if (rules.isActive() && Double.isNaN(figure) && Double.isInfinite(selection.lowestLoss())) {
            throw new DivergedException(
                    "The validation " + SelectionFigure.name(configuration) + " is NaN after round " + loop.rounds()
                            + ", so no model can be selected. Look for "
                            + (Double.isNaN(validation.meanLoss()) ? "missing values in" : "a missing class among")
                            + " the validation rows");
        }
        if (loop.rounds() >= plannedRounds()
                && !rules.keepsBest()
                && validation.count() > 0
                && Double.isNaN(validation.meanLoss())) {
            throw new DivergedException("The validation loss is NaN after the last round");
        }
        selection = rules.next(selection, new Candidate(loop.rounds(), loop.step(), figure, loop.reported()));
        exchange.retain(selection.parameters());
    }

    /** Evaluates the selected model, unless a signal asks the run to exit soon. */
    private void evaluateSelected(Model model, RunStatus status) {
        boolean hurry = status == RunStatus.INTERRUPTED && interruption.requested();
        validation = hurry ? EvaluationSums.ZERO : evaluate(Split.VALIDATION, model);
        test = hurry || !hasTestData ? EvaluationSums.ZERO : evaluate(Split.TEST, model);
    }

    private EvaluationSums evaluate(Split split, Model model) {
        return asEvaluation(() -> ModelEvaluation.of(exchange.agents(), split, model));
    }

    private <T extends @Nullable Object> T asEvaluation(Supplier<T> work) {
        return clock.during(RunClock.Part.EVALUATION, work);
    }

    /** Returns the groups that a finished run delivers, or null for all. A chain of warm starts that dropped some would end with copies of one. */
    private @Nullable List<Integer> keptGroups(GroupChoice choice) {
        List<Integer> kept = configuration.value(Keys.SELECTION_GROUPS);
        if (kept.isEmpty()
                && rules.keepsBest()
                && configuration.value(Keys.MODEL_VARIED)
                && configuration.value(Keys.START_FROM).isEmpty()) {
            kept = choice.best(model -> SelectionFigure.of(configuration, task, evaluate(Split.VALIDATION, model)));
        }
        return kept.isEmpty() || kept.size() == choice.groups() ? null : kept;
    }

    private DeliveredModel delivery(Model model, RunStatus status, @Nullable List<Integer> groups) {
        Optional<Candidate> best = selection.best().stream().findFirst();
        String metric = SelectionFigure.name(configuration);
        return new DeliveredModel(
                best.map(Candidate::round).orElse(loop.rounds()),
                length.epochs(best.map(Candidate::step).orElse(loop.step())),
                best.isPresent(),
                model.parameters().length() / dimension,
                status == RunStatus.DONE && loop.rounds() < plannedRounds() && !isAtLimit,
                null,
                metric.equals(SelectionMetric.LOSS.label()) ? null : metric,
                groups,
                isAtLimit ? loop.rounds() : null);
    }

    /** Rounds count with their mean length, so that it is known beforehand which of them are evaluated. */
    private boolean completesPeriod(long roundsBefore, long everySteps) {
        return length.period().steps(scheduledRounds()) / everySteps
                > length.period().steps(roundsBefore) / everySteps;
    }

    private long scheduledRounds() {
        return length.scheduledRounds(configuration, loop.rounds(), loop.step());
    }

    private Outcome outcome(RunStatus status, @Nullable MeasuredRound last, @Nullable String failure) {
        clock.enter(RunClock.Part.DELIVERY);
        Model all = selection.model().orElseGet(loop::reported);
        int count = configuration.value(Keys.GROUPS);
        GroupChoice choice = new GroupChoice(count > 1 ? all.members(dimension) : List.of(all), count);
        List<Integer> groups = status == RunStatus.DONE && count > 1 ? keptGroups(choice) : null;
        Model chosen = groups == null ? all : choice.of(groups);
        Optional<Model> levelled = task.filter(own ->
                        status == RunStatus.DONE && Levelling.suits(configuration, own, length.epochs(loop.step())))
                .map(own -> asEvaluation(() -> Levelling.of(chosen, own, blocks, exchange.agents())));
        Model model = levelled.orElse(chosen);
        if (rules.keepsBest() || groups != null || levelled.isPresent()) {
            evaluateSelected(model, status);
        }
        Delivery trained = new Delivery(task, validation, test);
        Delivery delivered = status == RunStatus.DONE
                ? asEvaluation(() -> trained.calibrated(configuration, exchange.agents(), model, warnings))
                : trained;
        return new Outcome(
                status,
                last,
                model,
                delivery(model, status, groups),
                delivered.task(),
                delivered.validation(),
                delivered.test(),
                failure,
                overheadSeconds / roundSeconds,
                clock.seconds(RunClock.Part.EVALUATION) / secondsSince(begin),
                (loop.step() - stepsBefore) * length.imagesPerStep() / roundSeconds,
                wallSecondsBefore + secondsSince(begin));
    }

    private static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) * 1e-9;
    }
}
