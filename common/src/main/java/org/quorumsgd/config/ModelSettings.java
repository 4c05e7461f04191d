package org.quorumsgd.config;

import com.typesafe.config.ConfigValueFactory;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;

/**
 * The settings that a Python model brings along, such as those of Hugging Face's Trainer. They apply to the keys that the user leaves open.
 *
 * @param values by the names of their keys
 * @param steps further keys, which count in epochs, with their values in steps
 */
public record ModelSettings(Map<String, Object> values, Map<String, Double> steps) implements Serializable {

    static final String REASON = "As in the model's own trainer.";
    /**
     * Returns the value of a key, or the fallback if the model has none.
     *
     * @throws InvalidInputException if the key does not allow it
     */
    public <T> T value(Key<T> key, T fallback) {
        Object value = values.get(key.name());
        return value == null ? fallback : read(key, value);
    }

    /** Returns these settings for the keys that are not stated. An epoch has so many examples. */
    Map<Key<?>, Object> beside(Map<Key<?>, Object> stated, long examples) {
        Map<Key<?>, Object> all = new HashMap<>(stated);
        values.forEach((name, value) -> all.computeIfAbsent(Keys.find(name).orElseThrow(), key -> read(key, value)));
        double examplesPerStep = PythonSettings.value(all, Keys.BATCH_SIZES).isEmpty()
                ? (double) PythonSettings.value(all, Keys.AGENTS) * PythonSettings.value(all, Keys.BATCH_SIZE)
                : PythonSettings.value(all, Keys.BATCH_SIZES).stream()
                        .mapToDouble(Integer::doubleValue)
                        .sum();
        steps.forEach((name, count) -> all.computeIfAbsent(
                Keys.find(name).orElseThrow(), key -> read(key, count * examplesPerStep / examples)));
        return all;
    }

    private static <T> T read(Key<T> key, Object value) {
        return key.read(ConfigValueFactory.fromAnyRef(value))
                .orElseThrow(() -> InvalidInputException.of("Invalid " + key.name() + " of the model's trainer: "
                        + value + " (expected " + key.expected() + ")"));
    }
}
