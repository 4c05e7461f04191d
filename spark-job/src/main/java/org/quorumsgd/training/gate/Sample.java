package org.quorumsgd.training.gate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.data.table.scan.LabelName;
import org.quorumsgd.values.ColumnType;

/** Sampled rows of a table on the driver, with what tonight's model and the last good one predict for them. */
record Sample(Layout layout, List<Example> rows) {
    /** A rarer value is not counted, and so not stored. */
    static final int FREQUENT = 10;

    private static final int MOST_COUNTED_VALUES = 4000;
    private static final int MOST_VALUES_OF_A_COLUMN = 1000;

    /**
     * A row.
     *
     * @param id the hash of its id; 0 if the table has none
     * @param time NaN if it has none
     * @param heldOut whether tonight's model was not trained on it
     * @param repeats whether another row has the same id or, without one, the same values
     * @param values doubles or texts, with null for a missing value
     * @param targets each label as a number or as the index of its class; NaN if tonight's model does not know it
     * @param tonight the probabilities of the classes, or the numbers predicted for each label; empty if there is no such model
     * @param last the same of the last good model, with NaN for a class that it does not know
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    record Example(
            long id,
            double time,
            boolean heldOut,
            boolean repeats,
            double weight,
            List<@Nullable Object> values,
            double[] targets,
            double[] tonight,
            double[] last) {}

    /**
     * A column.
     *
     * @param counted the name of each value whose rows are counted
     */
    record Field(String name, ColumnType type, Map<Object, String> counted) {}

    /** What the values of the rows mean. */
    record Layout(List<Field> fields) {
        /**
         * Chooses the values to count: the frequent ones, and those that an earlier night counted.
         *
         * @param types of the rows' values, by name and in their order
         */
        static Layout of(Map<String, ColumnType> types, List<Example> rows, Profile earlier) {
            int most = Math.min(MOST_VALUES_OF_A_COLUMN, 1 + MOST_COUNTED_VALUES / types.size());
            List<Field> fields = new ArrayList<>();
            types.forEach((name, type) -> {
                Map<Object, Integer> counts = new LinkedHashMap<>();
                rows.stream()
                        .map(row -> row.values.get(fields.size()))
                        .filter(Objects::nonNull)
                        .forEach(value -> counts.merge(value, 1, Integer::sum));
                Set<String> known = earlier.column(name)
                        .map(column -> column.values().keySet())
                        .orElse(Set.of());
                Map<Object, String> counted = new HashMap<>();
                Stream.concat(
                                counts.entrySet().stream()
                                        .filter(value -> value.getValue() >= FREQUENT)
                                        .sorted(Map.Entry.<Object, Integer>comparingByValue()
                                                .reversed())
                                        .limit(most)
                                        .map(Map.Entry::getKey),
                                counts.keySet().stream()
                                        .filter(value -> !known.isEmpty() && known.contains(LabelName.of(value))))
                        .forEach(value -> counted.put(value, LabelName.of(value)));
                fields.add(new Field(name, type, counted));
            });
            return new Layout(fields);
        }

        int indexOf(String name) {
            return fields.stream().map(Field::name).toList().indexOf(name);
        }
    }

    Sample where(Predicate<Example> condition) {
        return new Sample(layout, rows.stream().filter(condition).toList());
    }

    int size() {
        return rows.size();
    }

    /** Returns the times in ascending order. */
    double[] times() {
        return rows.stream()
                .mapToDouble(Example::time)
                .filter(Double::isFinite)
                .sorted()
                .toArray();
    }

    List<@Nullable Object> column(String name) {
        int index = layout.indexOf(name);
        List<@Nullable Object> values = new ArrayList<>(size());
        rows.forEach(row -> values.add(row.values.get(index)));
        return values;
    }

    Profile profile() {
        Map<String, ColumnProfile> columns = new LinkedHashMap<>();
        for (Field field : layout.fields) {
            int index = columns.size();
            List<Object> values = rows.stream()
                    .map(row -> row.values.get(index))
                    .filter(Objects::nonNull)
                    .toList();
            double[] numbers = values.stream()
                    .filter(Double.class::isInstance)
                    .mapToDouble(Double.class::cast)
                    .toArray();
            Map<String, Long> counts = new TreeMap<>();
            values.stream()
                    .map(field.counted::get)
                    .filter(Objects::nonNull)
                    .forEach(name -> counts.merge(name, 1L, Long::sum));
            columns.put(
                    field.name,
                    new ColumnProfile(
                            field.type,
                            values.size(),
                            Moments.of(DoubleStream.of(numbers)),
                            field.type == ColumnType.NUMBER
                                    ? Moments.of(DoubleStream.of(numbers).map(Math::abs))
                                    : Moments.NONE,
                            counts));
        }
        return new Profile(size(), rows.stream().filter(Example::repeats).count(), columns);
    }
}
