package org.quorumsgd.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** What one key asks of another: defaults that follow another key, and values that do not go together. */
final class CrossChecks {
    private static final int LARGEST_PYTHON_BATCH = 1 << 20;

    private static final List<Consumer<Inspection>> RULES = List.of(
            CrossChecks::exponentialsAreAbove0,
            look -> look.refuseUnlessANumberAnAgent(Keys.BATCH_SIZES),
            look -> look.refuseUnlessANumberAnAgent(Keys.LEARNING_RATE_MULTIPLIERS),
            look -> look.refuseUnlessANumberAnAgent(Keys.DATA_AUGMENTATION_MULTIPLIERS),
            look -> look.refuse(
                    look.is(Keys.DATA_FORMAT, DataFormat.TABLE) && look.value(Keys.MODEL_LABEL_SMOOTHING) != 0,
                    Keys.MODEL_LABEL_SMOOTHING,
                    "0 with data.format = table"),
            CrossChecks::theQuadraticHasNoImages,
            CrossChecks::pythonMinibatchesAreLimited,
            look -> look.refuse(
                    !look.is(Keys.QUORUM_FILTER, FilterName.LOW_PASS)
                            && !look.rule().settings.reads(Keys.QUORUM_FILTER),
                    Keys.QUORUM_FILTER,
                    "none with algorithm = " + look.algorithm()),
            look -> look.refuse(
                    !look.value(Keys.OPTIMISER_NAME).hasMomentum() && look.value(Keys.COUPLING_VELOCITY_GAIN) != 0,
                    Keys.COUPLING_VELOCITY_GAIN,
                    "0 with optimiser.name = " + look.value(Keys.OPTIMISER_NAME).label() + ", which has no momentum"),
            CrossChecks::messagesAreOfAllPositionsAndNothingElse,
            CrossChecks::judgingNeedsValidationData,
            CrossChecks::onlyTheTablePresetHasEffortAndVariants,
            CrossChecks::deliveredGroupsExist,
            CrossChecks::periodRulesNeedWholeExchanges,
            CrossChecks::delaysNeedWholeExchanges,
            look -> look.refuse(
                    look.value(Keys.LEARNING_RATE_FLOOR) > look.value(Keys.LEARNING_RATE_INITIAL)
                            && !look.is(Keys.PROBLEM, ProblemName.SIMULATION)
                            && look.value(Keys.MODEL_PYTHON).isEmpty(), // whose rate is known only after its trial
                    Keys.LEARNING_RATE_FLOOR,
                    "at most learning-rate.initial = " + look.value(Keys.LEARNING_RATE_INITIAL)),
            look -> look.refuse(
                    look.is(Keys.OPTIMISER_NAME, OptimiserName.SGD) && look.value(Keys.OPTIMISER_MOMENTUM) != 0,
                    Keys.OPTIMISER_MOMENTUM,
                    "0 with optimiser.name = sgd"),
            look -> look.refuse(
                    !look.is(Keys.MODEL_PRESET, ModelPreset.FILE)
                            && look.value(Keys.MODEL_FILE).isPresent(),
                    Keys.MODEL_PRESET,
                    "file, or none, with model.file given"),
            CrossChecks::torchScriptsAreTakenAsTheyAre,
            look -> look.refuse(
                    !look.is(Keys.MODEL_PRECISION, Precision.FLOAT32) && !isPresetOfTorch(look),
                    Keys.MODEL_PRECISION,
                    "float32, unless the model is a preset with model.backend = torch"),
            look -> look.refuse(
                    !look.is(Keys.MODEL_GPU_ALGORITHMS, GpuAlgorithms.DETERMINISTIC) && !isPresetOfTorch(look),
                    Keys.MODEL_GPU_ALGORITHMS,
                    "deterministic, unless the model is a preset with model.backend = torch"),
            CrossChecks::theTablePresetAndJavaGoTogether,
            CrossChecks::filesHaveAPath,
            look -> look.refuse(
                    !look.value(Keys.MODEL_LOSS).isOfClasses() && !look.is(Keys.DATA_FORMAT, DataFormat.TABLE),
                    Keys.MODEL_LOSS,
                    "cross-entropy, unless data.format = table"),
            look -> look.refuse(
                    look.is(Keys.SIMULATION_LOSS, LossName.WAVY_DOUBLE_WELL) && !look.is(Keys.SIMULATION_DIMENSION, 1),
                    Keys.SIMULATION_DIMENSION,
                    "1 with simulation.loss = wavy-double-well"),
            look -> look.refuse(
                    look.is(Keys.SIMULATION_LOSS, LossName.ROSENBROCK) && look.is(Keys.SIMULATION_DIMENSION, 1),
                    Keys.SIMULATION_DIMENSION,
                    "at least 2 with simulation.loss = rosenbrock"),
            CrossChecks::gainsAreListedOnce,
            look -> look.refuse(
                    look.value(Keys.SIMULATION_LEARNING_RATE_FLOOR) > look.value(Keys.SIMULATION_LEARNING_RATE),
                    Keys.SIMULATION_LEARNING_RATE_FLOOR,
                    "at most simulation.learning-rate = " + look.value(Keys.SIMULATION_LEARNING_RATE)),
            TaskChecks::quantiles,
            TaskChecks::labels,
            TaskChecks::offsets,
            TaskChecks::thresholds,
            TaskChecks::selectionMetric,
            SplitChecks::check,
            PythonSettings::check,
            EnsembleChecks::groups,
            EnsembleChecks::selectedModels,
            ClockChecks::run,
            DecentralizedChecks::run);

    private CrossChecks() {}

    /** Sets the defaults that follow another key where nothing else was given. */
    static void addDependentDefaults(Map<Key<?>, Object> given) {
        SimulationSettings.addDependentDefaults(given);
        ClockChecks.addDependentDefaults(given);
        if (given.get(Keys.OUTER_FORM) == OuterForm.ADAM) {
            given.putIfAbsent(Keys.OUTER_LEARNING_RATE, 0.1);
            given.putIfAbsent(Keys.OUTER_MOMENTUM, 0.9);
        }
        RuleTraits.of(given).settings.defaults().forEach(given::putIfAbsent);
        if (given.get(Keys.OPTIMISER_NAME) == OptimiserName.SGD) {
            given.putIfAbsent(Keys.OPTIMISER_MOMENTUM, 0.0);
        }
        if (given.get(Keys.MODEL_PRESET) == ModelPreset.TABLE) {
            given.putIfAbsent(Keys.DATA_FORMAT, DataFormat.TABLE);
        }
        if (given.get(Keys.DATA_LABEL_COLUMNS) instanceof List<?> labels && !labels.isEmpty()) {
            given.putIfAbsent(Keys.DATA_LABEL_COLUMN, labels.get(0));
        }
        if (given.get(Keys.MODEL_PRESET) == ModelPreset.RESNET) {
            given.putIfAbsent(Keys.MODEL_BACKEND, Backend.TORCH);
        }
        if (given.get(Keys.DATA_PATH) instanceof Optional<?> path && path.isPresent()) {
            given.putIfAbsent(Keys.DATA_FORMAT, DataFormat.AUTO);
        }
        if (given.get(Keys.MODEL_FILE) instanceof Optional<?> file && file.isPresent()) {
            given.putIfAbsent(Keys.MODEL_PRESET, ModelPreset.FILE);
        }
    }

    /** Adds what does not go together, as far as the keys that are not {@code invalid} can tell. */
    static void run(Configuration configuration, Set<Key<?>> invalid, Problems problems) {
        Keys.all().forEach(key -> isGivenWhereNeeded(configuration, key, invalid, problems));
        for (Consumer<Inspection> rule : RULES) {
            Inspection look = new Inspection(configuration, invalid);
            rule.accept(look);
            look.refused().forEach(problems::add);
        }
        configuration.rule().settings.check(invalid, problems);
    }

    private static void isGivenWhereNeeded(
            Configuration configuration, Key<?> key, Set<Key<?>> invalid, Problems problems) {
        Belonging need = key.need();
        if (need != null
                && !invalid.contains(key)
                && Keys.belongings(key)
                        .allMatch(belonging -> !invalid.contains(belonging.choice()) && belonging.holds(configuration))
                && configuration.value(key).equals(Optional.empty())) {
            problems.invalid(key.name(), "null", "a value with " + need.text(configuration));
        }
    }

    private static void exponentialsAreAbove0(Inspection look) {
        if (look.is(Keys.COUPLING_SCHEDULE, GainScheduleName.EXPONENTIAL)) {
            String expected = "> 0 with coupling.schedule = exponential";
            look.refuse(look.value(Keys.COUPLING_GAIN) == 0, Keys.COUPLING_GAIN, expected);
            look.refuse(look.is(Keys.COUPLING_FINAL_GAIN, Optional.of(0.0)), Keys.COUPLING_FINAL_GAIN, expected);
        }
    }

    /** A preset's limit follows from its inputs, but only a trial with a whole minibatch shows those of a Python model. */
    private static void pythonMinibatchesAreLimited(Inspection look) {
        if (look.value(Keys.MODEL_PYTHON).isPresent()) {
            String expected = "at most " + LARGEST_PYTHON_BATCH + " rows for a PyTorch model";
            look.refuse(look.value(Keys.BATCH_SIZE) > LARGEST_PYTHON_BATCH, Keys.BATCH_SIZE, expected);
            look.refuse(
                    look.value(Keys.BATCH_SIZES).stream().anyMatch(size -> size > LARGEST_PYTHON_BATCH),
                    Keys.BATCH_SIZES,
                    expected);
        }
    }

    private static void theQuadraticHasNoImages(Inspection look) {
        if (look.is(Keys.PROBLEM, ProblemName.QUADRATIC)) {
            look.refuse(!look.value(Keys.BATCH_SIZES).isEmpty(), Keys.BATCH_SIZES, "[] with problem = quadratic");
        }
    }

    private static void judgingNeedsValidationData(Inspection look) {
        boolean judged = look.rule().judgesAgents()
                || look.is(Keys.LEARNING_RATE_SCHEDULE, ScheduleName.PLATEAU)
                || look.value(Keys.EVALUATION_EACH_AGENT);
        look.refuse(
                judged
                        && look.is(Keys.PROBLEM, ProblemName.IMAGES)
                        && look.value(Keys.DATA_VALIDATION_FRACTION) == 0
                        && look.value(Keys.DATA_SPLIT_COLUMN).isEmpty(),
                Keys.DATA_VALIDATION_FRACTION,
                "> 0, because sd-qsgd, the plateau schedule and evaluation.each-agent evaluate agents on validation data");
    }

    private static void torchScriptsAreTakenAsTheyAre(Inspection look) {
        if (look.is(Keys.MODEL_PRESET, ModelPreset.FILE) && look.is(Keys.MODEL_BACKEND, Backend.TORCH)) {
            String script = " with a TorchScript in model.file, which ";
            look.refuse(
                    !look.is(Keys.START, StartPoint.COMMON),
                    Keys.START,
                    "common" + script + "holds the initial parameters of all agents");
            look.refuse(
                    look.value(Keys.MODEL_DROPOUT) != 0, Keys.MODEL_DROPOUT, "0" + script + "has dropout of its own");
            look.refuse(
                    !look.is(Keys.MODEL_BATCH_NORM_EVALUATION, BatchNormEvaluation.RUNNING),
                    Keys.MODEL_BATCH_NORM_EVALUATION,
                    "running" + script + "is evaluated in eval() mode");
        }
    }

    static boolean isPresetOfTorch(Inspection look) {
        return look.is(Keys.MODEL_BACKEND, Backend.TORCH) && !look.is(Keys.MODEL_PRESET, ModelPreset.FILE);
    }

    private static void theTablePresetAndJavaGoTogether(Inspection look) {
        boolean table = look.is(Keys.MODEL_PRESET, ModelPreset.TABLE);
        for (Key<List<String>> key : List.of(Keys.DATA_COLUMN_KINDS, Keys.DATA_MONOTONE_CONSTRAINTS)) {
            look.refuse(!look.value(key).isEmpty() && !table, key, "none without model.preset = table");
        }
        look.refuse(
                table && !look.is(Keys.DATA_FORMAT, DataFormat.TABLE),
                Keys.DATA_FORMAT,
                "table with model.preset = table");

        look.refuse(
                !table && look.is(Keys.MODEL_BACKEND, Backend.JAVA),
                Keys.MODEL_BACKEND,
                "dl4j or torch; java computes only model.preset = table");
    }

    private static void filesHaveAPath(Inspection look) {
        boolean byName = look.is(Keys.DATA_FORMAT, DataFormat.TABLE)
                && look.value(Keys.DATA_TABLE).isPresent();
        look.refuse(
                !look.is(Keys.DATA_FORMAT, DataFormat.DIGITS)
                        && !byName
                        && look.value(Keys.DATA_PATH).isEmpty(),
                Keys.DATA_PATH,
                "a value with data.format = " + look.value(Keys.DATA_FORMAT).label());
    }

    private static void gainsAreListedOnce(Inspection look) {
        List<Double> gains = look.value(Keys.SIMULATION_GAINS);
        look.refuse(
                gains.isEmpty() || Set.copyOf(gains).size() != gains.size(),
                Keys.SIMULATION_GAINS,
                "at least one gain, none twice");
    }

    private static void messagesAreOfAllPositionsAndNothingElse(Inspection look) {
        if (!look.is(Keys.EXCHANGE_PRECISION, ExchangePrecision.FLOAT32) || !look.is(Keys.EXCHANGE_TOP_K, 1.0)) {
            String with = " with exchange.precision or exchange.top-k, ";
            look.refuse(
                    look.is(Keys.DEADLINE_ACTION, DeadlineAction.QUORUM_FRACTION),
                    Keys.DEADLINE_ACTION,
                    "wait or speculate" + with + "where no message may be left out");
            look.refuse(
                    look.value(Keys.COUPLING_VELOCITY_GAIN) != 0,
                    Keys.COUPLING_VELOCITY_GAIN,
                    "0" + with + "which compress only the parameters, not the momentum");
        }
    }

    private static void delaysNeedWholeExchanges(Inspection look) {
        if (look.value(Keys.EXCHANGE_DELAY) > 0) {
            String with = " with exchange.delay";
            look.refuse(
                    !look.rule().beginsAtQuorum(),
                    Keys.ALGORITHM,
                    "local-sgd, lookahead, slowmo, bmuf, diloco or spectral" + with);
            look.refuse(!look.is(Keys.COUPLING_EVERY_ROUNDS, 1), Keys.COUPLING_EVERY_ROUNDS, "1" + with);
            look.refuse(
                    look.is(Keys.DEADLINE_ACTION, DeadlineAction.QUORUM_FRACTION),
                    Keys.DEADLINE_ACTION,
                    "wait or speculate" + with);
        }
    }

    private static void periodRulesNeedWholeExchanges(Inspection look) {
        if (look.is(Keys.COUPLING_PERIOD_RULE, PeriodRule.FIXED)) {
            return;
        }
        String rule = " with coupling.period-rule = "
                + look.value(Keys.COUPLING_PERIOD_RULE).label();
        boolean isSteered = look.value(Keys.COUPLING_PERIOD_RULE).isSteered();
        boolean steersGain = isSteered && look.rule().hasGain();
        look.refuse(
                !look.rule().beginsAtQuorum() && !steersGain,
                Keys.ALGORITHM,
                (isSteered ? "qsgd, easgd, sd-qsgd, " : "") + "local-sgd, lookahead, slowmo, bmuf, diloco or spectral"
                        + rule);
        look.refuse(steersGain && !look.is(Keys.CLOCK, ClockName.NONE), Keys.CLOCK, "none" + rule);
        look.refuse(steersGain && look.value(Keys.COUPLING_GAIN) == 0, Keys.COUPLING_GAIN, "> 0" + rule);
        if (isSteered) {
            look.refuse(
                    look.value(Keys.ROUNDS).isPresent(),
                    Keys.ROUNDS,
                    "epochs" + rule + ", whose number of rounds is not known in advance");
            look.refuse(!look.is(Keys.GROUPS, 1), Keys.GROUPS, "1" + rule);
        }
        look.refuse(!look.is(Keys.COUPLING_EVERY_ROUNDS, 1), Keys.COUPLING_EVERY_ROUNDS, "1" + rule);
        look.refuse(look.value(Keys.COUPLING_PERIOD_FROM_EPOCH) != 0, Keys.COUPLING_PERIOD_FROM_EPOCH, "0" + rule);
        look.refuse(
                look.is(Keys.COUPLING_PERIOD_RULE, PeriodRule.QUADRATIC)
                        && !look.is(Keys.DEADLINE_ACTION, DeadlineAction.WAIT),
                Keys.DEADLINE_ACTION,
                "wait" + rule + ", in whose long rounds all agents seem late");
    }

    private static void onlyTheTablePresetHasEffortAndVariants(Inspection look) {
        boolean other = !look.is(Keys.MODEL_PRESET, ModelPreset.TABLE);
        look.refuse(
                other && !look.is(Keys.EFFORT, Effort.DEFAULT), Keys.EFFORT, "default, unless model.preset = table");
        look.refuse(other && look.value(Keys.MODEL_VARIED), Keys.MODEL_VARIED, "false, unless model.preset = table");
    }

    private static void deliveredGroupsExist(Inspection look) {
        List<Integer> kept = look.value(Keys.SELECTION_GROUPS);
        int groups = look.value(Keys.GROUPS);
        look.refuse(
                kept.stream().filter(group -> group < groups).distinct().count() < kept.size(),
                Keys.SELECTION_GROUPS,
                "different numbers below groups = " + groups);
    }
}
