package org.quorumsgd.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** The defaults of a model in {@code model.python}, and what such a model requires of other keys. */
final class PythonSettings {
    static final String REASON = "The default for a PyTorch model, or what its own optimiser has.";

    private static final int PERIOD = 16;
    private static final double ADAM_RATE = 1e-3;
    private static final double VALIDATION_FRACTION = 0.1;
    /** The product of learning rate, gain and agents that Zhang et al. 2015 use for EASGD. */
    static final double BETA = 0.9;

    /** Keys that describe Quorum's own networks and losses. */
    private static final List<Key<?>> OF_OTHER_MODELS = List.of(
            Keys.MODEL_BACKEND,
            Keys.MODEL_HIDDEN,
            Keys.MODEL_LOSS,
            Keys.MODEL_DROPOUT,
            Keys.MODEL_L2,
            Keys.MODEL_BATCH_NORM_EVALUATION,
            Keys.SELECTION_METRIC,
            Keys.SELECTION_THRESHOLD,
            Keys.SELECTION_THRESHOLD_METRIC,
            Keys.DATA_LABEL_COLUMNS,
            Keys.DATA_OFFSET_COLUMN,
            Keys.DATA_EXPOSURE_COLUMN,
            Keys.DATA_WEIGHT_COLUMN,
            Keys.DATA_POSITIVE_CLASS,
            Keys.DATA_CLASS_WEIGHTS);

    private PythonSettings() {}

    static boolean applies(Map<Key<?>, Object> stated) {
        return stated.get(Keys.MODEL_PYTHON) instanceof Optional<?> code && code.isPresent();
    }

    /**
     * Returns what the user has given and the defaults for the rest.
     *
     * @param ownRate the learning rate of the model's own optimiser, if it has one
     */
    static Map<Key<?>, Object> choose(Map<Key<?>, Object> stated, OptionalDouble ownRate) {
        Map<Key<?>, Object> given = new HashMap<>(stated);
        given.putIfAbsent(Keys.MODEL_PRESET, ModelPreset.PYTHON);
        given.putIfAbsent(Keys.DATA_FORMAT, DataFormat.TABLE);
        given.putIfAbsent(Keys.DATA_VALIDATION_FRACTION, VALIDATION_FRACTION);
        given.putIfAbsent(Keys.THEORY_LANCZOS_STEPS, 0);
        if (value(given, Keys.DATA_GROUP_COLUMN).isPresent()
                && Stream.of(Keys.DATA_TIME_COLUMN, Keys.DATA_ENTITY_COLUMN, Keys.DATA_SPLIT_BY)
                        .allMatch(key -> value(stated, key).isEmpty())) {
            given.put(Keys.DATA_ENTITY_COLUMN, value(given, Keys.DATA_GROUP_COLUMN));
        }
        if (value(given, Keys.PYTHON_MAXIMIZE).isPresent()
                || value(given, Keys.PYTHON_MINIMIZE).isPresent()) {
            given.putIfAbsent(Keys.SELECTION_KEEP, KeptModel.BEST);
        }
        if (ownRate.isPresent()
                && given.getOrDefault(Keys.OPTIMISER_NAME, OptimiserName.PYTHON) == OptimiserName.PYTHON) {
            given.put(Keys.OPTIMISER_NAME, OptimiserName.PYTHON);
            given.putIfAbsent(Keys.LEARNING_RATE_INITIAL, ownRate.getAsDouble());
        }
        given.putIfAbsent(Keys.ALGORITHM, DefaultAlgorithm.WITHOUT_DATA.choose(stated));
        Algorithm algorithm = value(given, Keys.ALGORITHM);
        int agents = value(given, Keys.AGENTS);
        int batchSize = value(given, Keys.BATCH_SIZE);
        // What fits into memory in training is all that is known to fit.
        given.putIfAbsent(Keys.EVALUATION_BATCH_SIZE, batchSize);
        if (algorithm.runsWithoutClock() && value(given, Keys.CLOCK) == ClockName.NONE) {
            given.putIfAbsent(Keys.PROBE_BATCH_SIZE, (int)
                    Math.min(Keys.PROBE_BATCH_SIZE.defaultValue(), (long) agents * batchSize));
            given.putIfAbsent(Keys.COUPLING_PERIOD, isPublished(given) ? 1 : PERIOD);
            given.putIfAbsent(Keys.OPTIMISER_NAME, OptimiserName.ADAMW);
            if (value(given, Keys.OPTIMISER_NAME).isAdam()) {
                given.putIfAbsent(Keys.LEARNING_RATE_INITIAL, ADAM_RATE);
            }
        }
        if (RuleTraits.of(given).hasGain()) {
            given.putIfAbsent(Keys.COUPLING_GAIN, BETA / (agents * value(given, Keys.LEARNING_RATE_INITIAL)));
        }
        return given;
    }

    private static boolean isPublished(Map<Key<?>, Object> given) {
        return given.containsKey(Keys.COUPLING_GAIN)
                && RuleTraits.of(given).hasGain()
                && !value(given, Keys.COUPLING_PERIOD_RULE).isSteered();
    }

    /** Quorum's own optimiser stays where the user tunes it, where the algorithm needs it, and in a stated DiLoCo, which has its paper's. */
    static boolean allowsDefaultOptimiser(Configuration given) {

        if (given.states(Keys.OPTIMISER_NAME)) {
            return given.value(Keys.OPTIMISER_NAME) == OptimiserName.PYTHON;
        }
        return given.value(Keys.OPTIMISER_NAME) == OptimiserName.ADAMW
                && Keys.all().stream()
                        .filter(given::states)
                        .noneMatch(key -> key.name().startsWith("optimiser."))
                && !(given.states(Keys.ALGORITHM)
                        && given.rule().settings.defaults().containsKey(Keys.OPTIMISER_NAME));
    }

    @SuppressWarnings("unchecked") // only a Key<T> fills its entry
    static <T> T value(Map<Key<?>, Object> given, Key<T> key) {
        return (T) given.getOrDefault(key, key.defaultValue());
    }

    static void check(Inspection look) {
        if (look.value(Keys.MODEL_PYTHON).isEmpty()) {
            look.refuse(
                    look.is(Keys.OPTIMISER_NAME, OptimiserName.PYTHON),
                    Keys.OPTIMISER_NAME,
                    "another one without model.python");
            Stream.of(Keys.PYTHON_MAXIMIZE, Keys.PYTHON_MINIMIZE)
                    .forEach(key -> look.refuse(
                            look.value(key).isPresent(), key, "none without model.python; see selection.metric"));
            Stream.of(
                            Keys.DATA_VOCABULARIES,
                            Keys.DATA_VOCABULARY_MIN_COUNT,
                            Keys.DATA_GROUP_COLUMN,
                            Keys.DATA_ORDER_COLUMN)
                    .forEach(key ->
                            look.refuse(!look.value(key).equals(key.defaultValue()), key, "none without model.python"));
            return;
        }
        look.refuse(
                look.value(Keys.DATA_ORDER_COLUMN).isPresent()
                        && look.value(Keys.DATA_GROUP_COLUMN).isEmpty(),
                Keys.DATA_ORDER_COLUMN,
                "none without data.group-column");
        look.refuse(
                look.value(Keys.PYTHON_MAXIMIZE).isPresent()
                        && look.value(Keys.PYTHON_MINIMIZE).isPresent(),
                Keys.PYTHON_MINIMIZE,
                "none with python.maximize");
        look.refuse(
                !look.is(Keys.MODEL_PRESET, ModelPreset.PYTHON),
                Keys.MODEL_PRESET,
                "python, or none, with model.python given");
        look.refuse(
                !look.is(Keys.DATA_FORMAT, DataFormat.TABLE),
                Keys.DATA_FORMAT,
                "table with model.python; data.reader = binaryFile makes a table of files");
        for (Key<?> key : OF_OTHER_MODELS) {
            look.refuse(
                    !look.value(key).equals(key.defaultValue()),
                    key,
                    "none with model.python, whose code decides the model and the loss");
        }
    }
}
