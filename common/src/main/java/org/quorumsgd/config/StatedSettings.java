package org.quorumsgd.config;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * The keys that the user has given, which are immutable. All ways to resolve them into a {@link Configuration} are here. Each begins with these
 * keys alone, so no earlier choice leaks into a later one.
 */
public final class StatedSettings {
    private final Map<Key<?>, Object> values;
    private final Typed typed;

    /** Whether they are the values of a resolved configuration, beside which nothing is chosen. */
    private final boolean areFinal;

    /**
     * What the text says beyond its values.
     *
     * @param asksForEpochs whether the user expects {@code epochs} to decide the length of the run
     * @param doubts warnings of what is probably mistyped
     */
    record Typed(boolean asksForEpochs, List<String> doubts) {
        static final Typed PLAIN = new Typed(false, List.of());
    }

    private StatedSettings(Map<Key<?>, Object> values, Typed typed, boolean areFinal) {
        this.values = Map.copyOf(values);
        this.typed = typed;
        this.areFinal = areFinal;
    }

    static StatedSettings of(Map<Key<?>, Object> values) {
        return new StatedSettings(values, Typed.PLAIN, false);
    }

    static StatedSettings ofResolved(Map<Key<?>, Object> values) {
        return new StatedSettings(values, Typed.PLAIN, true);
    }

    Map<Key<?>, Object> values() {
        return values;
    }

    Typed typed() {
        return typed;
    }

    StatedSettings typed(Typed other) {
        return new StatedSettings(values, other, areFinal);
    }

    public boolean has(Key<?> key) {
        return values.containsKey(key);
    }

    /** Returns whether the key is stated as something other than null. */
    public boolean hasValue(Key<?> key) {
        return has(key) && !Optional.empty().equals(values.get(key));
    }

    /** Returns whether most keys are given, as in the reference or in a rendered configuration, so that giving one shows no intent. */
    public boolean hasMostKeys() {
        return 2 * values.size() >= Keys.all().size();
    }

    /** Returns these settings and one more. */
    public <T> StatedSettings with(Key<T> key, T value) {
        Map<Key<?>, Object> more = new HashMap<>(values);
        more.put(key, value);
        return new StatedSettings(more, typed, false);
    }

    /** Returns whether both native backends have the preset and none is given, so that a run may take the one that can use its GPUs. */
    public boolean leavesBackendOpen() {
        Configuration open = beforeData();
        return !has(Keys.MODEL_BACKEND)
                && open.value(Keys.PROBLEM) == ProblemName.IMAGES
                && List.of(ModelPreset.MLP, ModelPreset.LENET, ModelPreset.BOFFI_CNN)
                        .contains(open.value(Keys.MODEL_PRESET));
    }

    private boolean leavesChoices() {
        return !areFinal && AutomaticSettings.chooses(values);
    }

    /** Resolves them as far as that goes without the data. This is what {@link ConfigurationLoader} returns. */
    public Configuration beforeData() {
        return areFinal
                ? new Configuration(values, this, Map.of())
                : AutomaticSettings.complete(this, TableSize.UNKNOWN);
    }

    /**
     * Resolves them for a table of this size, which the table preset follows.
     *
     * @throws InvalidInputException if what was given does not go with what is chosen
     */
    public Configuration forTable(TableSize size) {
        return leavesChoices() ? checked(AutomaticSettings.complete(this, size)) : beforeData();
    }

    /**
     * Resolves them with the coupling that suits the work of a Python model or of the preset resnet.
     *
     * @param ownRate the learning rate of a Python model's own optimiser, if it has one
     */
    public Configuration forNetwork(LongRounds rounds, OptionalDouble ownRate) {
        return leavesChoices() && values.get(Keys.MODEL_PRESET) != ModelPreset.TABLE
                ? checked(AutomaticSettings.coupled(this, values, rounds, ownRate))
                : beforeData();
    }

    /** Does the same for a Python model with settings of its own. */
    public Configuration forNetwork(LongRounds rounds, OptionalDouble ownRate, ModelSettings settings) {
        if (!leavesChoices()) {
            return beforeData();
        }
        Map<Key<?>, Object> given = settings.beside(values, rounds.examples());
        Configuration coupled = AutomaticSettings.coupled(this, given, rounds, ownRate);
        Map<Key<?>, String> reasons = new LinkedHashMap<>();
        Keys.all().stream()
                .filter(key -> given.containsKey(key) && !has(key))
                .forEach(key -> reasons.put(key, ModelSettings.REASON));
        reasons.putAll(coupled.reasons());
        return checked(new Configuration(coupled.values(), this, reasons));
    }

    /** Resolves them so that all keys that a preset would choose have the values of another configuration. */
    public Configuration withChoicesOf(Configuration earlier) {
        return leavesChoices() ? above(earlier, values) : beforeData();
    }

    /**
     * Resolves them to continue a run: that run's values, below the given ones that a run does not keep. Unless a preset or a Python model chooses
     * them, the keys that decide no result have their defaults of today.
     *
     * @param withDefaults whether the same holds for all other keys
     */
    public Configuration resuming(Configuration recorded, boolean withDefaults) {
        Map<Key<?>, Object> own = new HashMap<>(values);
        if (!leavesChoices()) {
            Configuration today = beforeData();
            for (Key<?> key : today.keys()) {
                boolean isPlanned = recorded.decidesResult(key) || key.equals(Keys.EPOCHS);
                if (!isPlanned || (withDefaults && !(key.equals(Keys.MODEL_BACKEND) && leavesBackendOpen()))) {
                    own.put(key, today.value(key));
                }
            }
        }
        own.keySet().removeIf(Key::isKept);
        return above(recorded, own).withRuleLoaded();
    }

    private Configuration above(Configuration earlier, Map<Key<?>, Object> own) {
        Map<Key<?>, Object> all = new HashMap<>(earlier.values());
        all.putAll(own);
        // To state these makes a run stricter, and its checkpoints' interval fixed.
        for (Key<?> key : List.of(Keys.PYTHON_REPRODUCIBLE, Keys.CHECKPOINT_EVERY_SECONDS)) {
            if (!has(key)) {
                all.remove(key, key.defaultValue());
            }
        }
        return new StatedSettings(all, typed, true).beforeData();
    }

    /** Loads the class that {@code algorithm} names, whose defaults then count as given. */
    Configuration withRuleLoaded(String name, Set<Key<?>> known) {
        Map<Key<?>, Object> given = new HashMap<>(values);
        given.keySet().retainAll(known); // an option that is null gets its default
        given.put(Keys.RULE_CLASS, new RuleClass(name, true));
        RuleSettings settings = RuleTraits.of(given).settings;
        Problems problems = new Problems();
        settings.checkOptions(name, problems);
        problems.throwIfAny();
        settings.defaults().forEach(given::putIfAbsent);
        return checked(new StatedSettings(given, typed, false).beforeData());
    }

    private static Configuration checked(Configuration resolved) {
        KeyProblems problems = new KeyProblems();
        problems.checkTogether(resolved);
        problems.throwIfAny();
        return resolved;
    }
}
