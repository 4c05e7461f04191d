package org.quorumsgd.config;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;

/** Completes what the user has stated. */
final class AutomaticSettings {

    private AutomaticSettings() {}

    /** Adds the defaults that depend on what is stated. */
    static Configuration complete(Map<Key<?>, Object> stated, TableSize size) {
        if (stated.get(Keys.PROBLEM) == ProblemName.SIMULATION) {
            return Configuration.stated(stated);
        }
        if (PythonSettings.applies(stated)) {
            return Configuration.chosen(
                    stated,
                    PythonSettings.choose(LongRounds.beforeData(stated), OptionalDouble.empty()),
                    key -> PythonSettings.REASON);
        }
        if (stated.get(Keys.MODEL_PRESET) == ModelPreset.TABLE) {
            TableSettings table = new TableSettings(stated, size);
            return Configuration.chosen(stated, table.choose(), table::reason);
        }
        return stated.get(Keys.MODEL_PRESET) == ModelPreset.RESNET
                ? Configuration.chosen(stated, LongRounds.beforeData(stated), key -> "")
                : Configuration.stated(stated);
    }

    /** Adds the coupling of a deep network to a configuration with these stated values. */
    static Configuration coupled(
            Configuration before,
            Map<Key<?>, Object> stated,
            LongRounds rounds,
            OptionalDouble ownRate,
            long fineTuned) {
        DefaultAlgorithm facts = new DefaultAlgorithm(0, rounds, rounds.findsRate(stated, ownRate), fineTuned);
        Map<Key<?>, Object> coupled = rounds.choose(stated, facts);
        boolean isPython = PythonSettings.applies(stated);
        Map<Key<?>, Object> given = isPython ? PythonSettings.choose(coupled, ownRate) : new HashMap<>(coupled);
        if (!before.states(Keys.ALGORITHM)) {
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
        return Configuration.chosen(
                stated,
                given,
                key -> key.equals(Keys.ALGORITHM) && coupled.containsKey(key) && facts.suitsFineTuning(stated)
                        ? "It fine-tunes more accurately than diloco, which suits slow links and needs less memory."
                        : coupled.containsKey(key)
                                ? rounds.reason(key, given)
                                : isPython ? PythonSettings.REASON : "The agents keep their optimiser.");
    }
}
