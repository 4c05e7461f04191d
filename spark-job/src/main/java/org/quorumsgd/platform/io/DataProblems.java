package org.quorumsgd.platform.io;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;

/** The problems of one pass over files: of each kind the first ten are shown, the others counted. */
public final class DataProblems {
    public static final int SHOWN_OF_A_KIND = 10;

    private final Problems shown = new Problems();
    private final Map<String, Integer> countOfKind = new LinkedHashMap<>();

    /** One problem that data can have many of; kind names all of them together, such as "labels". */
    public void invalid(String kind, String what, Object value, String expected) {
        add(kind, "Invalid " + what + ": " + value + " (expected " + expected + ")");
    }

    /** The same as a line. */
    public void add(String kind, String line) {
        if (countOfKind.merge(kind, 1, Integer::sum) <= SHOWN_OF_A_KIND) {
            shown.add(line);
        }
    }

    /** A problem that occurs once. */
    public void invalid(String what, Object value, String expected) {
        shown.invalid(what, value, expected);
    }

    /** The same as a line. */
    public void add(String line) {
        shown.add(line);
    }

    public void addAll(InvalidInputException exception) {
        shown.addAll(exception);
    }

    /** The result of one of several steps; null when it failed, so that the others still run. */
    public <T> @Nullable T attempt(Supplier<T> step) {
        return shown.attempt(step::get);
    }

    public void throwIfAny() {
        if (!shown.isEmpty()) {
            throw exception();
        }
    }

    /** All problems so far, of which there must be one. */
    public InvalidInputException exception() {
        return new InvalidInputException(lines());
    }

    /** Returns all problems so far, one line each. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(shown.lines());
        countOfKind.forEach((kind, count) -> {
            if (count > SHOWN_OF_A_KIND) {
                lines.add("Invalid " + kind + ": " + (count - SHOWN_OF_A_KIND) + " more (expected none)");
            }
        });
        return lines;
    }

    /** What a failure to read means to the user. */
    public static InvalidInputException unreadable(String file, IOException e) {
        if (e instanceof FileNotFoundException) {
            return InvalidInputException.of("Invalid data file: " + file + " (expected an existing, readable file)");
        }
        if (e instanceof ZipException || e instanceof EOFException) {
            return InvalidInputException.of("Invalid gzip data in " + file + ": "
                    + (e.getMessage() == null ? "ends early" : e.getMessage()) + " (expected a complete gzip file)");
        }
        return InvalidInputException.of("Invalid data file: " + file + " (expected a readable file; " + e + ")");
    }
}
