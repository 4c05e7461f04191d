package org.quorumsgd.features;

import java.time.LocalDate;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The day of a date, as a category that has {@link LabelStatistics} and no weights. The column's categories are consecutive days.
 *
 * @param first the first of them, in days since 1970
 */
public record Day(Column column, int source, int first) implements Derived {

    public static Day of(String name, int source, int first, int last) {
        List<String> days = IntStream.rangeClosed(first, last)
                .mapToObj(day -> LocalDate.ofEpochDay(day).toString())
                .toList();
        Transform nothing = new Transform.Lookup(0, false, false, false);
        return new Day(
                new Column(name, Column.Kind.CATEGORY, 1, days, 0, new float[0], new float[0], nothing), source, first);
    }

    @Override
    public List<Integer> sources() {
        return List.of(source);
    }

    /** Takes the date as a record holds it. A missing one counts as unseen. */
    float index(float date) {
        float index = (float) Math.floor(date) - first;
        return index >= 0 && index < column.categories().size() ? index : Column.UNSEEN;
    }
}
