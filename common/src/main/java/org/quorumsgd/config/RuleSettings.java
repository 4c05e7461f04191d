package org.quorumsgd.config;

import com.typesafe.config.ConfigValueFactory;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** What the constructor of a coupling rule gets. By its calls it declares the rule's options, defaults and checks. */
public final class RuleSettings {
    private final Map<Key<?>, Object> given;
    private final Map<Key<?>, Object> defaults = new LinkedHashMap<>();
    private final Set<Key<?>> read = ConcurrentHashMap.newKeySet();
    private final Problems refused = new Problems();

    RuleSettings(Map<Key<?>, Object> given) {
        this.given = Map.copyOf(given);
    }

    /** Returns the option {@code rule.NAME}, which is a number within these bounds. */
    public double number(String name, double byDefault, double least, double most) {
        Object value = option(name, byDefault);
        if (value instanceof Double number && number >= least && number <= most) {
            return number;
        }
        refused.invalid(Keys.OPTION + name, value, "a number from " + least + " to " + most);
        return byDefault;
    }

    /** Returns the option {@code rule.NAME}, which is one of these words. */
    public String choice(String name, String byDefault, String... others) {
        List<String> words =
                Stream.concat(Stream.of(byDefault), Stream.of(others)).toList();
        if (!words.stream().allMatch(word -> word.matches("\\p{L}.*"))) {
            throw new IllegalArgumentException(
                    "Invalid choices: " + words + " (expected words that begin with a letter)");
        }
        Object value = option(name, byDefault);
        if (value instanceof String word && words.contains(word)) {
            return word;
        }
        refused.invalid(Keys.OPTION + name, value, "one of " + String.join(", ", words));
        return byDefault;
    }

    private Object option(String name, Object byDefault) {
        Key<Optional<Object>> key = Keys.option(Keys.OPTION + name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "The name of an option has only letters, digits, - and _, unlike " + name));
        byDefault(key, Optional.of(byDefault));
        return value(key).orElse(byDefault);
    }

    /** Returns the value of one of Quorum's keys. At first that is the stated one or its default, and not yet what the run chooses from its data. */
    public <T> T value(Key<T> key) {
        read.add(key);
        return PythonSettings.value(given.containsKey(key) ? given : defaults, key);
    }

    /** Gives one of Quorum's keys another default. Call it before {@link #value}. */
    public <T> void byDefault(Key<T> key, T value) {
        if (!key.read(ConfigValueFactory.fromAnyRef(key.json(value))).equals(Optional.of(value))) {
            throw new IllegalArgumentException(
                    "Invalid default of " + key + ": " + key.json(value) + " (expected " + key.expected() + ")");
        }
        defaults.put(key, value);
    }

    /** Refuses the run if the key's value is wrong for this rule. */
    public <T> void refuse(boolean isWrong, Key<T> key, String expected) {
        if (isWrong) {
            refused.invalid(key.name(), String.valueOf(key.json(value(key))), expected);
        }
    }

    boolean reads(Key<?> key) {
        return read.contains(key);
    }

    boolean reads(String section) {
        return read.stream().anyMatch(key -> key.section().equals(section));
    }

    Map<Key<?>, Object> defaults() {
        return defaults;
    }

    /** Adds what the rule has refused, unless it has read a key that is invalid by itself. */
    void check(Set<Key<?>> invalid, Problems problems) {
        if (Collections.disjoint(read, invalid)) {
            refused.lines().forEach(problems::add);
        }
    }

    /** Adds the options that are given although the rule has none of that name. */
    void checkOptions(String rule, Problems problems) {
        List<String> known = Keys.options(defaults).stream().map(Key::name).toList();
        for (Key<?> key : Keys.options(given)) {
            if (!reads(key)) {
                problems.add("Unknown key " + key + " (" + rule
                        + (known.isEmpty() ? " has no options)" : " has " + String.join(", ", known) + ")"));
            }
        }
    }
}
