package org.quorumsgd.config;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * Completes what the user has stated, and says which rules the planner applies. These are the settings of new runs. A new {@link Behaviour}
 * changes them here, and adds a class with the old ones to {@link FormerSettings}.
 */
public class AutomaticSettings {
    AutomaticSettings() {}

    public static AutomaticSettings of(Behaviour behaviour) {
        return switch (behaviour) {
            case V1, V2 -> new FormerSettings.V2();
            case V3 -> new FormerSettings.V3();
            case V4 -> new FormerSettings.V4();
            case V5 -> new FormerSettings.V5();
            case V6 -> new AutomaticSettings();
        };
    }

    static AutomaticSettings of(Map<Key<?>, Object> stated) {
        return of(Behaviour.of(PythonSettings.value(stated, Keys.BEHAVIOUR)));
    }

    /** Returns the rules by which {@code train DATA} chooses agents and the recipe for images. */
    public AutomaticSettings ofCommands() {
        return this;
    }

    /** Returns whether {@code train DATA} and {@code fit} choose alike, and the manifest records the choices. */
    public boolean isAlikeEverywhere() {
        return true;
    }

    /** Returns whether a run warns of lost synchrony, and compares its delivered model with the agents' own. */
    public boolean watchesCoupling() {
        return true;
    }

    /** Returns whether the fit of a table chooses its number of agents. */
    public boolean choosesAgents() {
        return true;
    }

    /** Returns whether the backend and the agents follow the usable GPUs and the maximum of dynamic allocation. */
    public boolean followsResources() {
        return true;
    }

    /** Returns whether deep networks get {@link LongRounds}. */
    public boolean hasLongRounds() {
        return true;
    }

    /** Returns whether {@code placement = auto} shards a run that the driver would slow down. */
    public boolean shardsForSpeed() {
        return true;
    }

    /** Returns whether it also does so for images. */
    public boolean shardsImages() {
        return true;
    }

    /** Returns whether it also does so on GPUs, for delayed exchanges, and for agents that Spark could not cache. */
    public boolean shardsLargeModels() {
        return true;
    }

    /** Returns whether compression also rounds the moves of the quorum variable. */
    public boolean compressesBothWays() {
        return true;
    }

    boolean delaysExchanges() {
        return true;
    }

    boolean probesLargeModels() {
        return false;
    }

    /** Returns whether a deep network that states a part of its coupling has the rest chosen, and QSGD may be the choice. */
    public boolean completesCouplings() {
        return true;
    }

    boolean steersPython() {
        return true;
    }

    TableSettings table(Map<Key<?>, Object> stated, TableSize size) {
        return new TableSettings(stated, size);
    }

    /** Adds the defaults that depend on what is stated. */
    Configuration complete(Map<Key<?>, Object> stated, TableSize size) {
        if (PythonSettings.applies(stated)) {
            return ofPython(stated, OptionalDouble.empty());
        }
        if (stated.get(Keys.MODEL_PRESET) == ModelPreset.TABLE) {
            TableSettings table = table(stated, size);
            return Configuration.chosen(stated, table.choose(), table::reason);
        }
        return stated.get(Keys.MODEL_PRESET) == ModelPreset.RESNET && hasLongRounds()
                ? Configuration.chosen(stated, LongRounds.beforeData(stated, this), key -> "")
                : Configuration.stated(stated);
    }

    /** @param ownRate the learning rate of the model's own optimiser, if it has one */
    Configuration ofPython(Map<Key<?>, Object> stated, OptionalDouble ownRate) {
        return Configuration.chosen(
                stated,
                PythonSettings.choose(LongRounds.beforeData(stated, this), ownRate),
                key -> PythonSettings.REASON);
    }

    /** Adds the coupling of a deep network to a configuration with these stated values. */
    Configuration coupled(Configuration before, Map<Key<?>, Object> stated, LongRounds rounds, OptionalDouble ownRate) {
        Map<Key<?>, Object> coupled = rounds.choose(stated, this, ownRate);
        boolean isPython = PythonSettings.applies(stated);
        Map<Key<?>, Object> given = isPython ? PythonSettings.choose(coupled, ownRate) : new HashMap<>(coupled);
        if (!before.states(Keys.ALGORITHM) && given.get(Keys.ALGORITHM) == Algorithm.DILOCO) {
            // Only a stated diloco brings the inner optimiser of its paper.
            OuterDefaults.AGENTS_OF_DILOCO.keySet().forEach(key -> given.putIfAbsent(key, key.defaultValue()));
        }
        if (LongRounds.applies(stated, this)
                && PythonSettings.value(given, Keys.ALGORITHM).hasGain()
                && !stated.containsKey(Keys.COUPLING_GAIN)) {
            // Only now is the learning rate known.
            coupled.put(Keys.COUPLING_GAIN, LongRounds.gain(given));
            given.putAll(coupled);
        }
        return Configuration.chosen(
                stated,
                given,
                key -> coupled.containsKey(key)
                        ? rounds.reason(key, given, this)
                        : isPython ? PythonSettings.REASON : "The agents keep their optimiser.");
    }
}
