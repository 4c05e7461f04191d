package org.quorumsgd.training.gate;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorumsgd.values.ColumnType;

/**
 * The statistics of a column in some rows.
 *
 * @param present the number of rows that have a value
 * @param numbers of numbers, booleans and dates, which count in days
 * @param sizes of the absolute values of numbers
 * @param values the number of rows of each value that is frequent in the table
 */
record ColumnProfile(ColumnType type, long present, Moments numbers, Moments sizes, Map<String, Long> values) {
    ColumnProfile plus(ColumnProfile other) {
        Map<String, Long> both = new TreeMap<>(values);
        other.values.forEach((value, rows) -> both.merge(value, rows, Long::sum));
        return new ColumnProfile(
                type, present + other.present, numbers.plus(other.numbers), sizes.plus(other.sizes), both);
    }

    long rowsOf(String value) {
        return values.getOrDefault(value, 0L);
    }

    /** Returns the counted values, the most frequent first, if they may name something, as texts and whole numbers do. */
    List<String> categories() {
        boolean areCodes =
                type == ColumnType.NUMBER && values.keySet().stream().noneMatch(value -> value.contains("."));
        return values.keySet().stream()
                .filter(value -> areCodes || type == ColumnType.TEXT || type == ColumnType.BOOLEAN)
                .sorted(Comparator.comparingLong(value -> -rowsOf(value)))
                .toList();
    }

    Optional<String> mostFrequent() {
        return values.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    /** Returns whether it is known to have several values. */
    boolean varies() {
        return values.isEmpty() ? numbers.deviation() > 0 : !isConstant();
    }

    /** Returns whether all rows that have a value have the same one. */
    boolean isConstant() {
        return mostFrequent().filter(value -> rowsOf(value) == present).isPresent();
    }
}
