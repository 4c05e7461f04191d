package org.quorumsgd.config;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A complete, checked and immutable set of values, one for every key of {@link Keys}, into which {@link StatedSettings} have been resolved.
 * Two configurations are equal when all their values are.
 */
public final class Configuration implements Serializable {
    private static final long serialVersionUID = 1L;

    private final transient Map<Key<?>, Object> values;

    private final transient List<Key<?>> keys;
    private transient volatile @Nullable RuleTraits rule;
    private final transient StatedSettings stated;

    /** The chosen keys with their reasons. */
    private final transient Map<Key<?>, String> chosen;

    /** The values by key; a key that is missing takes its default. */
    Configuration(Map<Key<?>, Object> given) {
        this(given, StatedSettings.ofResolved(given), Map.of());
    }

    Configuration(Map<Key<?>, Object> given, StatedSettings stated, Map<Key<?>, String> chosen) {
        this.stated = stated;
        this.chosen = chosen;
        Map<Key<?>, Object> complete = new LinkedHashMap<>();
        for (Key<?> key : Keys.all()) {
            Object value = given.get(key);
            complete.put(key, value == null ? key.defaultValue() : value);
        }
        Keys.options(given).forEach(key -> complete.put(key, PythonSettings.value(given, key)));
        this.keys = List.copyOf(complete.keySet());
        if (complete.get(Keys.ALGORITHM) == Algorithm.CUSTOM && given.get(Keys.RULE_CLASS) instanceof RuleClass own) {
            complete.put(Keys.RULE_CLASS, own);
        }
        this.values = Collections.unmodifiableMap(complete);
        PythonArguments.remember(value(Keys.PYTHON_ARGUMENTS));
        Secrets.rememberOptions(value(Keys.DATA_OPTIONS));
    }

    /** Every key at its default. */
    public static Configuration defaults() {
        return new Configuration(Map.of());
    }

    /** Returns what the user has given, from which another configuration can be resolved. */
    public StatedSettings stated() {
        return stated;
    }

    Map<Key<?>, Object> values() {
        return values;
    }

    Map<Key<?>, String> reasons() {
        return chosen;
    }

    /** Returns whether it describes simulations, and no training. */
    public boolean simulates() {
        return value(Keys.PROBLEM) == ProblemName.SIMULATION;
    }

    /** Returns the training whose update rules a simulation follows at one of its gains. */
    public Configuration simulatedAt(double gain) {
        return SimulationSettings.trainingAt(this, gain);
    }

    /** Returns whether {@code start.from} leaves it to a nightly batch to find the run. */
    public boolean startsFromLastNight() {
        return value(Keys.START_FROM).equals(Optional.of("last-night"));
    }

    /** Returns the result of {@link #only} with a time column. Rows are still held out at random, so that the newest are trained on. */
    public Configuration withTimeColumn(String column) {
        return replacing(
                Map.of(Keys.DATA_TIME_COLUMN, Optional.of(column), Keys.DATA_SPLIT_BY, Optional.of(SplitBy.RANDOM)));
    }

    /** Replaces some values, and chooses nothing anew. */
    Configuration replacing(Map<Key<?>, Object> others) {
        Map<Key<?>, Object> all = new HashMap<>(values);
        all.putAll(others);
        return new Configuration(all);
    }

    /** Returns the values of some keys, with all others at their defaults. */
    public Configuration only(Predicate<Key<?>> kept) {
        Map<Key<?>, Object> some = new HashMap<>(values);
        some.keySet().removeIf(key -> !kept.test(key.equals(Keys.RULE_CLASS) ? Keys.ALGORITHM : key));
        return new Configuration(some);
    }

    /** Returns {@link Keys#all} and the options of a user's rule that have a value. */
    public List<Key<?>> keys() {
        return keys;
    }

    /** Returns the label of the algorithm, or the name of its class. */
    public String algorithm() {
        return String.valueOf(json(Keys.ALGORITHM));
    }

    /** Returns the algorithm with these settings. */
    public RuleTraits rule() {
        RuleTraits known = rule;
        if (known == null) {
            known = RuleTraits.of(values);
            rule = known;
        }
        return known;
    }

    /** Returns false while the class that {@code algorithm} names is not loaded. */
    boolean knowsRule() {
        return !(values.get(Keys.RULE_CLASS) instanceof RuleClass own) || own.isLoaded();
    }

    /**
     * Loads the class that {@code algorithm} names, if any. Its defaults then count as stated, so the rest is resolved anew.
     *
     * @throws InvalidInputException if it is no rule, or if it refuses the configuration
     */
    public Configuration withRuleLoaded() {
        return knowsRule() ? this : stated.withRuleLoaded(algorithm(), values.keySet());
    }

    /** Returns whether several agents run QSGD, EASGD or SD-QSGD in steered rounds. */
    public boolean steersGain() {
        return rule().hasGain() && value(Keys.COUPLING_PERIOD_RULE).isSteered() && value(Keys.AGENTS) > 1;
    }

    /** Returns whether such agents are pulled all the way to their mean. Only then does an agent's move tell that of the mean. */
    public boolean pullsAllTheWay() {
        return steersGain()
                && !rule().lags()
                && (float) Math.min(
                                CouplingStrength.largest(this),
                                CouplingStrength.slowestLearningRate(this) * value(Keys.COUPLING_GAIN))
                        == 1;
    }

    /** Returns whether a PyTorch model without an optimiser gets {@code torch.optim.AdamW}, and not one of Quorum's. */
    public boolean allowsDefaultOptimiser() {
        return PythonSettings.allowsDefaultOptimiser(this);
    }

    /** Returns whether the user has given the key. */
    public boolean states(Key<?> key) {
        return stated.has(key);
    }

    /** Returns the keys whose values the table preset chooses, because the user has not given them. */
    public List<Key<?>> chosenKeys() {
        return List.copyOf(chosen.keySet());
    }

    /** Returns their values, grouped by their reasons. */
    public List<ChosenSetting> choices() {
        List<String> reasons = chosen.values().stream().distinct().toList();
        return chosen.entrySet().stream()
                .map(choice -> ChosenSetting.of(choice.getKey(), text(choice.getKey()), choice.getValue()))
                .sorted(Comparator.comparingInt(choice -> reasons.indexOf(choice.reason())))
                .toList();
    }

    /** The value of {@code key}, never null: a key that may be left out has an {@code Optional}. */
    public <T> T value(Key<T> key) {
        Object value = key.name().startsWith(Keys.OPTION) ? PythonSettings.value(values, key) : values.get(key);
        if (value == null) {
            throw new IllegalArgumentException("Not one of Keys.all(): " + key);
        }
        // Only read and defaultValue of a Key<T> fill its entry.
        @SuppressWarnings("unchecked")
        T cast = (T) value;
        return cast;
    }

    /**
     * The values as nested maps of numbers, strings, booleans, lists and nulls, by section, in the order of the keys.
     * Written as JSON it is itself a configuration file with these values.
     */
    public Map<String, @Nullable Object> asMap() {
        Map<String, @Nullable Object> root = new LinkedHashMap<>();
        for (Key<?> key : keys) {
            Object value = json(key);
            if (key.replacesSection()) {
                if (value != null) {
                    root.put(key.section(), Map.of(key.nameInSection(), value));
                }
                continue;
            }
            Map<String, @Nullable Object> parent = root;
            if (!key.section().isEmpty()) {
                @SuppressWarnings("unchecked")
                Map<String, @Nullable Object> section = (Map<String, @Nullable Object>)
                        root.computeIfAbsent(key.section(), name -> new LinkedHashMap<String, @Nullable Object>());
                parent = section;
            }
            parent.put(key.nameInSection(), value);
        }
        return root;
    }

    /** Every key as HOCON; a file of this text loads to an equal configuration. */
    public String render() {
        return HoconWriter.write(this, key -> "");
    }

    /**
     * SHA-256, in lower-case hexadecimal, of the lines {@code name=value} in the order of the names. Numbers enter by
     * their exact value, so neither spelling nor the Java version changes it; a new key of a later version does.
     */
    public String sha256() {
        String lines = keys.stream()
                .sorted(Comparator.comparing(Key::name))
                .map(key -> key.name() + "=" + exact(json(key)) + "\n")
                .collect(Collectors.joining());
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            return HexFormat.of().formatHex(digest.digest(lines.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }

    /** Returns whether the validation losses decide which model is delivered or when the run ends. */
    public boolean selectsByValidation() {
        return value(Keys.SELECTION_KEEP) == KeptModel.BEST
                || value(Keys.SELECTION_PATIENCE).orElse(0) > 0;
    }

    /** Returns whether each agent's own model is evaluated on the validation rows. */
    public boolean evaluatesAgents() {
        return rule().judgesAgents()
                || value(Keys.LEARNING_RATE_SCHEDULE) == ScheduleName.PLATEAU
                || value(Keys.EVALUATION_EACH_AGENT);
    }

    /** Returns whether another value of the key would give this run another result, so that a resumed run must not change it. */
    public boolean decidesResult(Key<?> key) {
        // The table preset may be resumed with another length, under the schedules that it began with.
        boolean isPaced = List.of(PeriodRule.QUADRATIC, PeriodRule.SPREAD).contains(value(Keys.COUPLING_PERIOD_RULE))
                && value(Keys.MODEL_PRESET) != ModelPreset.TABLE;
        return !key.isFree()
                || (isPaced && (key.equals(Keys.EPOCHS) || key.equals(Keys.ROUNDS)))
                || (key.equals(Keys.EVALUATION_EVERY_EPOCHS) && selectsByValidation());
    }

    /** Equal for configurations whose runs are the same: the values of keys that have an effect beside the others. */
    Map<Key<?>, Object> effective() {
        Map<Key<?>, Object> effective = new LinkedHashMap<>(values);
        // What the table preset chooses is not known before the data are, and may then differ from any given value.
        chosenKeys().forEach(key -> effective.put(key, "chosen"));
        effective.keySet().removeIf(key -> !key.belongings().allMatch(belonging -> belonging.holds(this)));
        if (knowsRule() && !rule().hasGain()) { // where nothing pulls, 0 and any other gain may be given
            effective.remove(Keys.COUPLING_GAIN);
        }
        return effective;
    }

    /** Returns whether plain Java computes the network. It also stands in for Deeplearning4j, which lacks the table preset. */
    public boolean computesInJava() {
        return value(Keys.MODEL_PRESET) == ModelPreset.TABLE && value(Keys.MODEL_BACKEND) != Backend.TORCH;
    }

    /** What is allowed but will probably not do what was meant, one line each. */
    public List<String> warnings() {
        return Warnings.of(this);
    }

    /** Returns a warning for each of a saved run's overrides that does not affect {@code score}. */
    public List<String> scoringWarnings(List<String> overrides, boolean hasNewRows) {
        return Overrides.parse(overrides, Keys.all(), new KeyProblems()).stream()
                .map(Setting::key)
                .distinct()
                .flatMap(key -> Effects.affectsScoring(this, key, hasNewRows)
                        ? Effects.warning(this, key).stream()
                        : Stream.of(key + " has no effect on scoring these rows"))
                .toList();
    }

    /** Why runs of it are expected to diverge, one sentence; nothing where they are not. */
    public Optional<String> instability() {
        if (!simulates()) {
            return rule().instability();
        }
        return value(Keys.SIMULATION_GAINS).stream()
                .sorted()
                .flatMap(gain -> simulatedAt(gain).instability().stream()
                        .map(text -> "From the gain " + gain + " on, "
                                + text.replace(Keys.LEARNING_RATE_INITIAL.name(), "learning rate")
                                        .replace(Keys.COUPLING_GAIN.name(), "gain")
                                        .replaceFirst("^The", "the")))
                .findFirst();
    }

    /** The value of {@code key} as a file would have it. */
    public String text(Key<?> key) {
        return HoconWriter.value(json(key));
    }

    /** Travels as its text. */
    private Object writeReplace() {
        return new Sent(render(), knowsRule());
    }

    private record Sent(String text, boolean knowsRule) implements Serializable {
        private Object readResolve() {
            Configuration sent = ConfigurationLoader.fromText(text, "a configuration that was sent", List.of());
            return knowsRule ? sent.withRuleLoaded() : sent;
        }
    }

    <T> @Nullable Object json(Key<T> key) {
        return key.equals(Keys.ALGORITHM) && values.get(Keys.RULE_CLASS) instanceof RuleClass own
                ? own.name()
                : key.json(value(key));
    }

    private static String exact(@Nullable Object json) {
        if (json instanceof Double number) {
            return Double.toHexString(number);
        }
        return HoconWriter.value(json);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Configuration that && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return render();
    }
}
