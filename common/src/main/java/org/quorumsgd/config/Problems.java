package org.quorumsgd.config;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects every problem of an input before any work starts, so that the user sees all of them at once. */
public final class Problems {
    private final List<String> lines = new ArrayList<>();

    /** Adds "Invalid WHAT: VALUE (expected EXPECTED)". */
    public void invalid(String what, Object value, String expected) {
        add("Invalid " + what + ": " + value + " (expected " + expected + ")");
    }

    /** The same of the value that a configuration has for a key. */
    public void invalid(Configuration configuration, Key<?> key, String expected) {
        invalid(key.name(), String.valueOf(configuration.json(key)), expected);
    }

    /** Adds one line of free text; it should name the key or file, the value and what was expected. */
    public void add(String line) {
        lines.add(line);
    }

    public void addAll(InvalidInputException exception) {
        lines.addAll(exception.problems());
    }

    /** What a step gives; null where it refuses its input, whose problems are added. */
    public <T> @Nullable T attempt(Supplier<@Nullable T> step) {
        try {
            return step.get();
        } catch (InvalidInputException e) {
            addAll(e);
            return null;
        }
    }

    public boolean isEmpty() {
        return lines.isEmpty();
    }

    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** Throws all of them together, or returns when there is none. */
    public void throwIfAny() {
        if (!lines.isEmpty()) {
            throw new InvalidInputException(lines);
        }
    }
}
