package org.quorumsgd.config;

import static org.quorumsgd.config.Belonging.to;
import static org.quorumsgd.config.Belonging.where;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says for each key what it has an effect with, so that no command ignores a stated one silently. {@code EveryKeyIT} checks this against
 * real runs.
 *
 * <p>A condition that {@link Keys} declares also merges the runs of a batch that differ only in that key. The runs of released batches must
 * stay as they are, so further conditions belong here.
 */
final class Effects {
    private static final Map<Key<?>, List<Belonging>> FURTHER = new HashMap<>();

    /** A simulation has keys of its own for these, which they must then agree with. */
    private static final Map<Key<?>, Belonging> TWINS = Map.of(
            Keys.COUPLING_GAIN,
            twin(Keys.SIMULATION_GAINS, given -> List.of(given.value(Keys.COUPLING_GAIN))),
            Keys.LEARNING_RATE_INITIAL,
            twin(Keys.SIMULATION_LEARNING_RATE, given -> given.value(Keys.LEARNING_RATE_INITIAL)),
            Keys.OPTIMISER_MOMENTUM,
            twin(Keys.SIMULATION_MOMENTUM, given -> given.value(Keys.OPTIMISER_MOMENTUM)),
            Keys.OPTIMISER_NAME,
            when(
                    Keys.SIMULATION_MOMENTUM,
                    given -> given.value(Keys.OPTIMISER_NAME) == OptimiserName.SGD
                            ? given.value(Keys.SIMULATION_MOMENTUM) == 0
                            : given.value(Keys.SIMULATION_MOMENTUM).equals(given.value(Keys.OPTIMISER_MOMENTUM))),
            Keys.ROUNDS,
            twin(
                    Keys.SIMULATION_STEPS,
                    given -> given.value(Keys.ROUNDS).orElse(0) * given.value(Keys.COUPLING_PERIOD)));

    static {
        ofSimulations();
        ofTraining();
        ofModels();
        ofData();
    }

    private Effects() {}

    /** Names the first condition that keeps the key from having an effect. */
    static Optional<String> warning(Configuration configuration, Key<?> key) {
        return Stream.of(
                        ofKind(configuration, key), Keys.belongings(key), FURTHER.getOrDefault(key, List.of()).stream())
                .flatMap(belongings -> belongings)
                .filter(belonging -> !belonging.holds(configuration))
                .findFirst()
                .map(belonging -> Secrets.masked(key + " has no effect with " + belonging.text(configuration)));
    }

    /** Returns whether scoring reads a key at all. The others describe a training, whose result is saved. */
    static boolean affectsScoring(Configuration run, Key<?> key, boolean hasNewRows) {
        String name = key.name();
        boolean isTable = run.value(Keys.DATA_FORMAT) == DataFormat.TABLE;
        return name.matches("evaluation\\.(batch-size|order)|python\\.device"
                        + "|model\\.(backend|precision|gpu-algorithms|batch-norm-evaluation|file)"
                        + "|data\\.(format|table|reader|options|detection|decoding|[a-z]+-columns?"
                        + "|pixel-order|channels|height|width|classes)")
                || (!hasNewRows && name.matches("data\\.(test-)?path"))
                || (!hasNewRows && !isTable && name.matches("agents|seed|data\\.(split-by|test-fraction)"));
    }

    private static Stream<Belonging> ofKind(Configuration configuration, Key<?> key) {
        if (!configuration.simulates() || SimulationSettings.isBasic(key)) {
            return Stream.of(to(Keys.PROBLEM, ProblemName.SIMULATION)).filter(any -> SimulationSettings.isOwn(key));
        }
        if (SimulationSettings.isShared(key) && !isPlateau(configuration, key)) {
            return Stream.empty();
        }
        boolean isOtherOptimiser = key.section().equals("optimiser")
                && !List.of(OptimiserName.SGD, OptimiserName.NESTEROV)
                        .contains(configuration.value(Keys.OPTIMISER_NAME));
        Belonging never = when(Keys.PROBLEM, given -> false);
        return Stream.of(isOtherOptimiser ? never : TWINS.getOrDefault(key, never));
    }

    private static boolean isPlateau(Configuration configuration, Key<?> key) {
        return key.equals(Keys.LEARNING_RATE_SCHEDULE) && configuration.value(key) == ScheduleName.PLATEAU;
    }

    private static Belonging twin(Key<?> own, Function<Configuration, Object> value) {
        return when(own, given -> given.value(own).equals(value.apply(given)));
    }

    private static void ofSimulations() {
        LossName[] wells = {LossName.WAVY_DOUBLE_WELL, LossName.COUPLED_DOUBLE_WELLS};
        add(
                to(Keys.SIMULATION_LOSS, wells),
                Keys.SIMULATION_SCALE,
                Keys.SIMULATION_QUARTIC,
                Keys.SIMULATION_QUADRATIC,
                Keys.SIMULATION_LINEAR,
                Keys.SIMULATION_FREQUENCIES);
        add(to(Keys.SIMULATION_LOSS, wells[0], wells[1], LossName.RASTRIGIN), Keys.SIMULATION_AMPLITUDES);
        add(to(Keys.SIMULATION_LOSS, LossName.QUADRATIC, LossName.ROSENBROCK), Keys.SIMULATION_CURVATURE);
        add(where(Keys.SIMULATION_DIMENSION, dimension -> dimension > 2), Keys.SIMULATION_CROSS_SECTION);
        add(where(Keys.SIMULATION_NOISE, noise -> noise > 0), Keys.SIMULATION_NOISE_DISTRIBUTION);
        add(
                when(
                        Keys.SIMULATION_LEARNING_RATE,
                        given -> !given.simulates()
                                || given.value(Keys.LEARNING_RATE_FLOOR) <= given.value(Keys.SIMULATION_LEARNING_RATE)),
                Keys.LEARNING_RATE_FLOOR);
        add(where(Keys.SIMULATION_HALVE_EVERY_STEPS, Optional::isPresent), Keys.SIMULATION_LEARNING_RATE_FLOOR);
        Keys.all().stream()
                .filter(key -> key.section().equals("learning-rate") && SimulationSettings.isShared(key))
                .forEach(key -> add(
                        when(
                                Keys.SIMULATION_HALVE_EVERY_STEPS,
                                given -> !given.simulates()
                                        || given.value(Keys.SIMULATION_HALVE_EVERY_STEPS)
                                                .isEmpty()),
                        key));
        add(when(Keys.SIMULATION_STEPS, given -> !given.simulates() || countsEpochs(given)), Keys.EPOCHS);
    }

    private static boolean countsEpochs(Configuration given) {
        return given.value(Keys.COUPLING_SCHEDULE) != GainScheduleName.CONSTANT
                || given.value(Keys.LEARNING_RATE_SCHEDULE) != ScheduleName.CONSTANT
                || given.value(Keys.LEARNING_RATE_WARM_UP_EPOCHS) > 0
                || given.value(Keys.COUPLING_PERIOD_FROM_EPOCH) > 0;
    }

    private static void ofTraining() {
        add(to(Keys.PROBLEM, ProblemName.IMAGES), Keys.START_FROM, Keys.SHUFFLE, Keys.PROBE_BATCH_SIZE);
        add(to(Keys.DATA_FORMAT, DataFormat.TABLE), Keys.SHUFFLE);
        add(where(Keys.BATCH_SIZES, List::isEmpty), Keys.BATCH_SIZE);
        add(
                when(
                        Keys.ALGORITHM,
                        given -> given.value(Keys.COUPLING_GAIN) == 0
                                || given.rule().isCoupled()),
                Keys.COUPLING_GAIN);
        add(
                when(
                        Keys.AGENTS,
                        given -> given.value(Keys.AGENTS) > 1
                                || given.value(Keys.COUPLING_GAIN) == 0
                                || given.value(Keys.ALGORITHM) != Algorithm.QSGD
                                || given.value(Keys.COUPLING_PERIOD_RULE).isSteered()),
                Keys.COUPLING_GAIN);
        add(when(Keys.SELECTION_KEEP, Configuration::selectsByValidation), Keys.SELECTION_METRIC);
        add(
                when(
                        Keys.SELECTION_PATIENCE,
                        given -> given.value(Keys.SELECTION_PATIENCE).orElse(0) > 0),
                Keys.SELECTION_MIN_IMPROVEMENT);
        add(where(Keys.GROUPS, groups -> groups > 1), Keys.SELECTION_GROUPS);
        for (Key<? extends Number> probes : List.of(Keys.PROBE_EVERY_EPOCHS, Keys.THEORY_LANCZOS_STEPS)) {
            add(
                    when(
                            Keys.GROUPS,
                            given -> given.value(Keys.GROUPS) == 1
                                    || given.value(probes).doubleValue() == 0),
                    probes);
        }
        add(
                when(
                        Keys.PROBE_EVERY_EPOCHS,
                        given -> given.value(Keys.PROBE_EVERY_EPOCHS) + given.value(Keys.THEORY_LANCZOS_STEPS) > 0
                                || given.value(Keys.MODEL_PYTHON)
                                        .isPresent()), // which records a size of its own choice
                Keys.PROBE_BATCH_SIZE);
        add(
                when(
                        Keys.COUPLING_PERIOD,
                        given -> given.value(Keys.EXCHANGE_DELAY) == 0
                                || given.value(Keys.EXCHANGE_DELAY) * given.value(Keys.COUPLING_PERIOD) >= 1
                                || given.value(Keys.COUPLING_PERIOD_RULE) != PeriodRule.FIXED),
                Keys.EXCHANGE_DELAY);
        add(when(Keys.EVALUATION_EACH_AGENT, Configuration::evaluatesAgents), Keys.EVALUATION_AGENTS_EVERY_EPOCHS);
        add(Belonging.toRule(rule -> rule.settings.reads(Keys.QUORUM_FILTER)), Keys.QUORUM_FILTER);
    }

    private static void ofModels() {
        add(to(Keys.MODEL_PRESET, ModelPreset.MLP, ModelPreset.TABLE), Keys.MODEL_HIDDEN);
        add(
                to(Keys.MODEL_PRESET, ModelPreset.BOFFI_CNN),
                Keys.MODEL_CHANNELS,
                Keys.MODEL_FULLY_CONNECTED,
                Keys.MODEL_BATCH_NORM);
        add(to(Keys.MODEL_PRESET, ModelPreset.RESNET), Keys.MODEL_WIDTH);
        add(
                to(Keys.MODEL_PRESET, ModelPreset.BOFFI_CNN, ModelPreset.RESNET, ModelPreset.FILE),
                Keys.MODEL_BATCH_NORM_EVALUATION);
        add(
                to(Keys.MODEL_BACKEND, Backend.TORCH),
                Keys.MODEL_PRECISION,
                Keys.MODEL_GPU_ALGORITHMS,
                Keys.MODEL_CPU_CONVOLUTION);
        add(to(Keys.MODEL_PRESET, ModelPreset.TABLE), Keys.DATA_BACKGROUND_ROWS);
        add(where(Keys.MODEL_PRESET, preset -> preset != ModelPreset.FILE), Keys.MODEL_DROPOUT);
        add(
                when(
                        Keys.MODEL_PRESET,
                        given -> !given.computesInJava() || given.value(Keys.MODEL_BACKEND) == Backend.JAVA),
                Keys.MODEL_BACKEND);
    }

    private static void ofData() {
        add(where(Keys.DATA_FORMAT, format -> format != DataFormat.TABLE), Keys.DATA_TRAIN_LIMIT, Keys.DATA_TRAIN_DRAW);
        add(where(Keys.DATA_TRAIN_LIMIT, Optional::isPresent), Keys.DATA_TRAIN_DRAW);
        add(
                to(Keys.DATA_FORMAT, DataFormat.AUTO, DataFormat.FOLDER, DataFormat.PARQUET, DataFormat.TABLE),
                Keys.DATA_LABEL_COLUMN,
                Keys.DATA_TIME_COLUMN,
                Keys.DATA_ENTITY_COLUMN,
                Keys.DATA_ID_COLUMN,
                Keys.DATA_SPLIT_BY);
        add(
                when(
                        Keys.DATA_CROP_PADDING,
                        given -> given.value(Keys.DATA_CROP_PADDING)
                                        + given.value(Keys.DATA_ERASE)
                                        + given.value(Keys.DATA_JITTER)
                                > 0),
                Keys.DATA_AUGMENTATION_MULTIPLIERS);
        for (Key<Double> share : List.of(Keys.DATA_TEST_FRACTION, Keys.DATA_VALIDATION_FRACTION)) {
            add(when(Keys.DATA_SPLIT_BY, given -> given.value(share) == 0 || !isSplitBy(given, SplitBy.NONE)), share);
        }
        for (Key<Optional<String>> part : List.of(Keys.DATA_TEST_PATH, Keys.DATA_SPLIT_COLUMN)) {
            add(
                    when(
                            part,
                            given -> given.value(part).isEmpty()
                                    || given.value(Keys.DATA_TEST_FRACTION) == 0
                                    || isSplitBy(given, SplitBy.FEATURES)),
                    Keys.DATA_TEST_FRACTION);
        }
    }

    private static boolean isSplitBy(Configuration given, SplitBy rule) {
        return given.value(Keys.DATA_SPLIT_BY).equals(Optional.of(rule));
    }

    private static Belonging when(Key<?> cause, Predicate<Configuration> condition) {
        return new Belonging(cause, condition);
    }

    private static void add(Belonging belonging, Key<?>... keys) {
        for (Key<?> key : keys) {
            FURTHER.computeIfAbsent(key, any -> new ArrayList<>()).add(belonging);
        }
    }
}
