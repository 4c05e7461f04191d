package org.quorumsgd.gate;

import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Stream;
import org.quorumsgd.report.Digits;

/**
 * The statistics of a column. They are floats, which hides the order in which Spark has added the rows.
 *
 * @param missing the share of the rows without a value
 * @param varies whether it has at least two values
 * @param mean NaN unless it holds numbers
 */
record ColumnProfile(String name, float missing, boolean varies, float mean, float deviation) {
    /** @param size about 1 for a change as large as the column's own variation */
    record Change(double size, String text) {}

    static ColumnProfile absent(String name) {
        return new ColumnProfile(name, 1, false, Float.NaN, Float.NaN);
    }

    /** Returns whether the column has lost its variation, or the values of half of all rows. */
    boolean hasCollapsedSince(ColumnProfile before) {
        return (before.varies && !varies) || missing - before.missing > 0.5;
    }

    Change since(ColumnProfile before) {
        double scale = Math.max(deviation, before.deviation);
        return Stream.of(
                        new Change(
                                4 * Math.abs(missing - before.missing),
                                String.format(
                                        Locale.ROOT,
                                        "%s (missing %.0f %% -> %.0f %%)",
                                        name,
                                        100 * before.missing,
                                        100 * missing)),
                        new Change(
                                before.varies && !varies ? 2 : 0,
                                name + (missing == 1 ? " (now empty)" : " (now constant)")),
                        new Change(Math.abs(mean - before.mean) / scale, text("mean", before.mean, mean)),
                        new Change(
                                Math.abs(deviation - before.deviation) / scale,
                                text("standard deviation", before.deviation, deviation)))
                .filter(change -> !Double.isNaN(change.size))
                .max(Comparator.comparingDouble(Change::size))
                .orElseThrow();
    }

    private String text(String what, double from, double to) {
        return name + " (" + what + " " + Digits.of(from, 3) + " -> " + Digits.of(to, 3) + ")";
    }
}
