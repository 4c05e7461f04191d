package org.quorumsgd.config;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;

/** Completes what the user has stated, by the rules of one {@link Behaviour}. */
public final class AutomaticSettings {
    private final Behaviour behaviour;

    private AutomaticSettings(Behaviour behaviour) {
        this.behaviour = behaviour;
    }

    public static AutomaticSettings of(Behaviour behaviour) {
        return new AutomaticSettings(behaviour);
    }

    static AutomaticSettings of(Map<Key<?>, Object> stated) {
        return of(Behaviour.of(PythonSettings.value(stated, Keys.BEHAVIOUR)));
    }

    /** Returns the rules by which {@code train DATA} chooses agents and the recipe for images. Up to release 0.4, it ignored a stated behaviour. */
    public AutomaticSettings ofCommands() {
        return has(BehaviourChange.ALIKE_ENTRY_POINTS) ? this : of(Behaviour.V4);
    }

    public boolean has(BehaviourChange change) {
        return behaviour.has(change);
    }

    private TableSettings table(Map<Key<?>, Object> stated, TableSize size) {
        if (has(BehaviourChange.PREDICTABLE_LABELS)) {
            return new TableSettings(stated, size);
        }
        return has(BehaviourChange.TABLE_EFFORT)
                ? new FormerSettings.TableV3(stated, size)
                : new FormerSettings.TableV2(stated, size);
    }

    /** Adds the defaults that depend on what is stated. */
    Configuration complete(Map<Key<?>, Object> stated, TableSize size) {
        if (stated.get(Keys.PROBLEM) == ProblemName.SIMULATION) {
            return Configuration.stated(stated);
        }
        if (PythonSettings.applies(stated)) {
            return ofPython(stated, OptionalDouble.empty());
        }
        if (stated.get(Keys.MODEL_PRESET) == ModelPreset.TABLE) {
            TableSettings table = table(stated, size);
            return Configuration.chosen(stated, table.choose(), table::reason);
        }
        return stated.get(Keys.MODEL_PRESET) == ModelPreset.RESNET && has(BehaviourChange.LONG_ROUNDS)
                ? Configuration.chosen(stated, LongRounds.beforeData(stated, this), key -> "")
                : Configuration.stated(stated);
    }

    /** @param ownRate the learning rate of the model's own optimiser, if it has one */
    Configuration ofPython(Map<Key<?>, Object> stated, OptionalDouble ownRate) {
        return Configuration.chosen(
                stated,
                PythonSettings.choose(LongRounds.beforeData(stated, this), this, ownRate),
                key -> PythonSettings.REASON);
    }

    /** Adds the coupling of a deep network to a configuration with these stated values. */
    Configuration coupled(
            Configuration before,
            Map<Key<?>, Object> stated,
            LongRounds rounds,
            OptionalDouble ownRate,
            long fineTuned) {
        DefaultAlgorithm facts = new DefaultAlgorithm(0, rounds, rounds.findsRate(stated, ownRate), fineTuned);
        Map<Key<?>, Object> coupled = rounds.choose(stated, this, facts);
        boolean isPython = PythonSettings.applies(stated);
        Map<Key<?>, Object> given = isPython ? PythonSettings.choose(coupled, this, ownRate) : new HashMap<>(coupled);
        if (!before.states(Keys.ALGORITHM)) {
            // Only a stated algorithm brings the inner optimiser of its paper.
            PythonSettings.value(given, Keys.ALGORITHM).rule().settings.defaults().keySet().stream()
                    .filter(key -> !LongRounds.yieldsTo(key))
                    .forEach(key -> given.putIfAbsent(key, key.defaultValue()));
        }
        if (LongRounds.applies(stated, this)
                && RuleTraits.of(given).hasGain()
                && !stated.containsKey(Keys.COUPLING_GAIN)) {
            // Only now is the learning rate known.
            coupled.put(Keys.COUPLING_GAIN, LongRounds.gain(given));
            given.putAll(coupled);
        }
        return Configuration.chosen(
                stated,
                given,
                key -> key.equals(Keys.ALGORITHM) && coupled.containsKey(key) && facts.suitsFineTuning(stated, this)
                        ? "It fine-tunes more accurately than diloco, which suits slow links and needs less memory."
                        : coupled.containsKey(key)
                                ? rounds.reason(key, given, this)
                                : isPython ? PythonSettings.REASON : "The agents keep their optimiser.");
    }
}
