package org.quorumsgd.data.table.fit;

import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.table.scan.LabelName;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Task;

/** Decides which of a table's two classes is the one to be found. */
final class PositiveClass {
    private PositiveClass() {}

    /**
     * Returns the class that is named, or else that of the earlier model, a conventional one, or the rarer one. It returns nothing unless there are two
     * classes, and where the second one is positive by definition.
     *
     * @param rows counts the training rows of a class
     * @param earlier the task that a warm start continues
     * @throws InvalidInputException if the name is that of no class
     */
    static Optional<String> of(
            TablePlan plan, List<String> classes, ToLongFunction<String> rows, Optional<Task> earlier) {
        if (classes.size() != 2) {
            return Optional.empty();
        }
        Optional<String> named = plan.target().positiveClass().map(name -> find(name, classes));
        if (named.isPresent() || plan.target().threshold().isPresent()) {
            return named;
        }
        return earlier.flatMap(Task::chosenClass)
                .filter(classes::contains)
                .or(() -> Classification.conventional(classes))
                .or(() -> Optional.of(
                        classes.get(rows.applyAsLong(classes.get(0)) < rows.applyAsLong(classes.get(1)) ? 0 : 1)));
    }

    private static String find(String name, List<String> classes) {
        String composed = ComposedText.of(name);
        return classes.contains(composed)
                ? composed
                : classes.stream()
                        .filter(each -> plain(each).equals(plain(composed)))
                        .findFirst()
                        .orElseThrow(
                                () -> InvalidInputException.of(PlainLine.of("Invalid " + Keys.DATA_POSITIVE_CLASS.name()
                                        + ": " + name + " (expected " + String.join(" or ", classes) + ")")));
    }

    /** Training names booleans 0 and 1, dates by their days since 1970, and numbers without needless digits. */
    private static String plain(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        try {
            return switch (lower) {
                case "true", "yes" -> "1";
                case "false", "no" -> "0";
                default ->
                    lower.matches("\\d+-\\d+-\\d+")
                            ? Long.toString(LocalDate.parse(lower).toEpochDay())
                            : LabelName.of(Double.valueOf(lower));
            };
        } catch (NumberFormatException | DateTimeParseException e) {
            return lower;
        }
    }
}
