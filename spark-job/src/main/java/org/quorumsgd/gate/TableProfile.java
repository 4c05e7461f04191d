package org.quorumsgd.gate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.report.Digits;

/**
 * The statistics of all rows that have a label.
 *
 * @param oldest the smallest time; NaN unless the table is split by time
 */
record TableProfile(long rows, double oldest, double newest, List<ColumnProfile> columns) {
    private static final int NAMED_COLUMNS = 3;
    private static final double NOTABLE_CHANGE = 0.1;
    private static final double LABEL_FACTOR = 1.5;

    static TableProfile ofSize(long rows) {
        return new TableProfile(rows, Double.NaN, Double.NaN, List.of());
    }

    Optional<ColumnProfile> column(String name) {
        return columns.stream().filter(column -> column.name().equals(name)).findFirst();
    }

    /** Checks the number of rows and the features of the last good model. Losing an unimportant one is only a warning. */
    List<Finding> findingsSince(TableProfile before, List<String> features, Set<String> unimportant) {
        List<Finding> findings = new ArrayList<>();
        // A table that keeps its oldest rows only grows, whereas a moving window varies.
        double least = newest < before.newest ? 0.98 : oldest <= before.oldest ? 0.9 : 0.75;
        if (rows < least * before.rows) {
            findings.add(
                    Finding.refusal("rows", "the number of rows with a label fell from %,d to %,d", before.rows, rows));
        }
        for (ColumnProfile earlier : before.columns) {
            column(earlier.name())
                    .filter(now -> features.contains(now.name()) && now.hasCollapsedSince(earlier))
                    .map(now -> Finding.refusal("column", "the column %s has lost its values", now.name()))
                    .map(finding ->
                            unimportant.contains(earlier.name()) ? finding.as(Finding.Severity.WARNING) : finding)
                    .ifPresent(findings::add);
        }
        return findings;
    }

    /** Compares a numeric label in all rows, which include the training rows. A table that has grown much may have another mean. */
    Optional<Finding> labelSince(TableProfile before, String name) {
        Level now = level(name);
        Level then = before.level(name);
        boolean hasMoved = (now.exceeds(then, LABEL_FACTOR) || then.exceeds(now, LABEL_FACTOR))
                && Math.abs(now.mean() - then.mean()) > NOTABLE_CHANGE * then.deviation();
        return hasMoved && rows < 1.1 * before.rows
                ? Optional.of(Finding.refusal(
                        "level",
                        "the mean of %s over all rows is %s times what it was",
                        name,
                        Digits.of(now.mean() / then.mean(), 2)))
                : Optional.empty();
    }

    private Level level(String name) {
        ColumnProfile column = column(name).orElse(ColumnProfile.absent(name));
        return new Level(rows, Math.abs(column.mean()), column.deviation());
    }

    /** Describes the columns that changed most, the largest change first. */
    List<String> changesSince(TableProfile before) {
        return columns.stream()
                .flatMap(now -> before.column(now.name()).map(now::since).stream())
                .filter(change -> change.size() > NOTABLE_CHANGE)
                .sorted(Comparator.comparingDouble(ColumnProfile.Change::size).reversed())
                .limit(NAMED_COLUMNS)
                .map(change -> PlainLine.of(change.text()))
                .toList();
    }
}
