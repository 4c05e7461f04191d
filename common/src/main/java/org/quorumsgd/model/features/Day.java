package org.quorumsgd.model.features;

import java.time.LocalDate;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The day of a date, as a category that has either {@link LabelStatistics} or weights. The column's categories are consecutive days.
 *
 * @param first the first of them, in days since 1970
 */
public record Day(Column column, int source, int first) implements Derived {

    public static Day of(String name, int source, int first, int last) {
        List<String> days = IntStream.rangeClosed(first, last)
                .mapToObj(day -> LocalDate.ofEpochDay(day).toString())
                .toList();
        Transform nothing = new Transform.Lookup(0, false, false, false);
        return new Day(Column.ofCategories(name, days, 0, nothing), source, first);
    }

    /** Returns a column with weights for one day, which no other day gets. */
    public static Day indicator(String date, int source, int day) {
        Column column = of(date + " (" + LocalDate.ofEpochDay(day) + ")", source, day, day).column;
        return new Day(column.with(new Transform.Lookup(1, false, false, false)), source, day);
    }

    public boolean isIndicator() {
        return column.transform() instanceof Transform.Lookup lookup && lookup.size() > 0;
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
