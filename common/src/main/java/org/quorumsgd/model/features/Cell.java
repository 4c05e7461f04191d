package org.quorumsgd.model.features;

import java.util.List;

/**
 * The interval of a regular grid that a number or a time lies in. It has no features, but {@link LabelStatistics}, alone or in a pair.
 *
 * @param exponent an interval has the width 2^exponent
 * @param origin where the interval with the index {@link #MIDDLE} begins
 */
public record Cell(Column column, int source, int element, int exponent, float origin) implements Derived {
    /** Indices are exact as floats, and are digits of a {@link LabelStatistics#key key}. */
    public static final int MIDDLE = 1 << 22;

    /** The grid is shifted by a third of an interval, so its lines meet neither round numbers nor those of the next finer grid. */
    public static Cell of(String name, int source, int element, int exponent, double median) {
        Column column = Column.ofCategories(
                name + " (cells of 2^" + exponent + ")", List.of(), 0, new Transform.Bins(List.of()));
        return new Cell(column, source, element, exponent, (float)
                Math.scalb(Math.rint(Math.scalb(median, -exponent)) + 1.0 / 3, exponent));
    }

    @Override
    public List<Integer> sources() {
        return List.of(source);
    }

    /** Returns the number of intervals in one unit. */
    public float density() {
        return Math.scalb(1f, -exponent);
    }

    /** Takes the number as a record holds it. A missing one counts as unseen. */
    public float index(float x) {
        float distance = (float) Math.floor((x - origin) * density());
        return Math.abs(distance) < MIDDLE ? distance + MIDDLE : Column.UNSEEN;
    }
}
