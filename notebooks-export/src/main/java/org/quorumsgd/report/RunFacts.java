package org.quorumsgd.report;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;

/**
 * What a run is, without its rounds.
 *
 * @param id the directory's name, or its path where two runs of a report have one name
 * @param summary null while the run goes on, or when it died without one
 */
public record RunFacts(
        String id,
        Directory directory,
        Manifest manifest,
        @Nullable Summary summary,
        Optional<GateVerdict> gate) {

    /** What {@code --resume} may change, but for what decides where a run ends, and whose reports count. */
    private static final Set<String> WITHOUT_EFFECT = Stream.concat(
                    Stream.of(Keys.SEED),
                    Keys.all().stream()
                            .filter(Key::isFree)
                            .filter(key -> !Set.<Key<?>>of(
                                            Keys.EPOCHS, Keys.ROUNDS, Keys.DEADLINE_ACTION, Keys.DEADLINE_FRACTION)
                                    .contains(key)))
            .map(Key::name)
            .collect(Collectors.toUnmodifiableSet());

    RunFacts named(String newId) {
        return new RunFacts(newId, directory, manifest, summary, gate);
    }

    /** Returns the status in its manifest, unless it was withdrawn since or has yet to pass the gate. */
    public String status() {
        return undelivered()
                .map(verdict -> verdict.isWithdrawn() ? GateVerdict.WITHDRAWN : "interrupted")
                .orElse(manifest.status().name().toLowerCase(Locale.ROOT));
    }

    /** Returns why it has delivered no model, or null. */
    public @Nullable String failure() {
        return undelivered().map(GateVerdict::text).orElse(manifest.failure());
    }

    private Optional<GateVerdict> undelivered() {
        return gate.filter(
                verdict -> manifest.status() == RunStatus.DONE && (verdict.isWithdrawn() || verdict.isPending()));
    }

    public String algorithm() {
        return Objects.toString(manifest.configuration().get("algorithm"), "");
    }

    /** What the run's columns of errors hold. */
    String errorUnit() {
        String classes = TrainingLoss.CROSS_ENTROPY.label();
        return configuration().getOrDefault(Keys.MODEL_LOSS.name(), classes).equals(classes)
                ? "misclassified fraction"
                : "1 - R²";
    }

    /** Returns whether Quorum has chosen the value of a key. */
    boolean hasChosen(String key) {
        return manifest.choices().stream().anyMatch(choice -> choice.key().equals(key));
    }

    /** Every key that has a value, by its whole name. */
    public Map<String, String> configuration() {
        return ConfigurationText.flat(manifest.configuration());
    }

    /**
     * All that a run is a function of but its seed and the content of its data. Name and place are no part of it, nor
     * are keys that say how often to look, unless model selection depends on that.
     */
    public Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(configuration());
        boolean selects = KeptModel.BEST.label().equals(settings.get(Keys.SELECTION_KEEP.name()))
                || settings.containsKey(Keys.SELECTION_PATIENCE.name());
        settings.keySet()
                .removeIf(key ->
                        WITHOUT_EFFECT.contains(key) && !(selects && key.equals(Keys.EVALUATION_EVERY_EPOCHS.name())));
        settings.put("commit", Objects.requireNonNullElse(manifest.commit(), ""));
        Map<String, String> files = new TreeMap<>(manifest.dataSha256());
        files.keySet().removeAll(RunData.files(manifest).keySet());
        if (!files.isEmpty()) {
            settings.put("model-sha256", String.join(" ", files.values()));
        }
        return settings;
    }
}
