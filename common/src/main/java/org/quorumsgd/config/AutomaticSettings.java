package org.quorumsgd.config;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Function;

/** Completes what the user has stated. */
final class AutomaticSettings {

    private AutomaticSettings() {}

    /** Returns whether a preset or a Python model chooses the keys that are not stated. */
    static boolean chooses(Map<Key<?>, Object> stated) {
        Object preset = stated.get(Keys.MODEL_PRESET);
        return stated.get(Keys.PROBLEM) != ProblemName.SIMULATION
                && (PythonSettings.applies(stated) || preset == ModelPreset.TABLE || preset == ModelPreset.RESNET);
    }

    /** Adds the defaults that depend on what is stated. */
    static Configuration complete(StatedSettings settings, TableSize size) {
        Map<Key<?>, Object> stated = settings.values();
        if (!chooses(stated)) {
            Map<Key<?>, Object> given = new HashMap<>(stated);
            CrossChecks.addDependentDefaults(given);
            return new Configuration(given, settings, Map.of());
        }
        if (PythonSettings.applies(stated)) {
            Map<Key<?>, Object> given = PythonSettings.choose(LongRounds.beforeData(stated), OptionalDouble.empty());
            return chosen(settings, stated, given, key -> PythonSettings.REASON);
        }
        if (stated.get(Keys.MODEL_PRESET) == ModelPreset.TABLE) {
            TableSettings table = new TableSettings(stated, size);
            return chosen(settings, stated, table.choose(), table::reason);
        }
        return chosen(settings, stated, LongRounds.beforeData(stated), key -> "");
    }

    /** @param given the stated values and the chosen ones */
    private static Configuration chosen(
            StatedSettings settings,
            Map<Key<?>, Object> stated,
            Map<Key<?>, Object> given,
            Function<Key<?>, String> reasons) {
        Map<Key<?>, String> chosen = new LinkedHashMap<>();
        Keys.all().stream()
                .filter(key -> given.containsKey(key) && !stated.containsKey(key))
                .forEach(key -> chosen.put(key, reasons.apply(key)));
        CrossChecks.addDependentDefaults(given);
        return new Configuration(given, settings, chosen);
    }

    /**
     * Adds the coupling of a deep network.
     *
     * @param stated the user's values, and those that a Python model has set beside them
     */
    static Configuration coupled(
            StatedSettings settings, Map<Key<?>, Object> stated, LongRounds rounds, OptionalDouble ownRate) {
        DefaultAlgorithm facts = new DefaultAlgorithm(0, rounds, rounds.findsRate(stated, ownRate));
        Map<Key<?>, Object> coupled = rounds.choose(stated, facts);
        boolean isPython = PythonSettings.applies(stated);
        Map<Key<?>, Object> given = isPython ? PythonSettings.choose(coupled, ownRate) : new HashMap<>(coupled);
        if (!settings.has(Keys.ALGORITHM)) {
            // Only a stated algorithm brings the inner optimiser of its paper.
            PythonSettings.value(given, Keys.ALGORITHM).rule().settings.defaults().keySet().stream()
                    .filter(key -> !LongRounds.yieldsTo(key))
                    .forEach(key -> given.putIfAbsent(key, key.defaultValue()));
        }
        if (LongRounds.applies(stated) && RuleTraits.of(given).hasGain() && !stated.containsKey(Keys.COUPLING_GAIN)) {
            // Only now is the learning rate known.
            coupled.put(Keys.COUPLING_GAIN, LongRounds.gain(given));
            given.putAll(coupled);
        }
        return chosen(
                settings,
                stated,
                given,
                key -> coupled.containsKey(key)
                        ? rounds.reason(key, given)
                        : isPython ? PythonSettings.REASON : "The agents keep their optimiser.");
    }
}
