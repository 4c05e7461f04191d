package org.quorumsgd.model.features;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.SqlName;

/** How the values of one {@link Column.Kind} are taken from Java, written into a record and read back. */
public sealed interface ColumnCodec {
    /** The ways to read a value that a Java program has given. Null stands for a missing one. */
    interface Conversions {
        @Nullable
        Number number(Object value);

        @Nullable
        Double days(Object value);

        @Nullable
        String text(Object value);

        /** Returns the index of a category, or {@link Column#UNSEEN}. */
        @Nullable
        Integer category(Object value);

        double[] array(Object value);

        List<?> elements(Object value);

        InvalidInputException invalid(Object value, String expected);
    }

    /** Returns a Java value in the form that {@link #write} asks a row for. */
    @Nullable
    Object convert(Object value, Conversions as);

    /** Writes a row's value from a place on, or appends its entries. Returns the record, or a longer copy. */
    default float[] write(Column column, RawRow row, int index, float[] record, int at) {
        record[at] = (float) row.number(index, 0);
        return record;
    }

    /** Returns a value that gives the same record, or null if it is missing or cannot be restored. */
    default @Nullable Object read(Column column, IntFunction<@Nullable Number> numbers) {
        return null;
    }

    /** Returns whether a value consists of words or ids that only count by being there. */
    default boolean isBag() {
        return false;
    }

    /** Returns the index and the value of each finite number that is not 0. */
    static float[] nonZero(int count, IntUnaryOperator index, IntToDoubleFunction number) {
        float[] entries = new float[2 * count];
        int at = 0;
        for (int j = 0; j < count; j++) {
            float value = (float) number.applyAsDouble(j);
            if (value != 0 && Float.isFinite(value)) {
                entries[at++] = index.applyAsInt(j);
                entries[at++] = value;
            }
        }
        return Arrays.copyOf(entries, at);
    }

    private static void requireLength(Column column, int length) {
        if (length != 0 && length != column.length()) {
            throw InvalidInputException.of("Invalid row: " + length + " values in column " + column.name()
                    + " (expected " + column.length() + " values, as in training)");
        }
    }

    record OfNumber() implements ColumnCodec {
        @Override
        public @Nullable Object convert(Object value, Conversions as) {
            return as.number(value);
        }

        @Override
        public @Nullable Object read(Column column, IntFunction<@Nullable Number> numbers) {
            return numbers.apply(0);
        }
    }

    record OfDate() implements ColumnCodec {
        @Override
        public @Nullable Object convert(Object value, Conversions as) {
            return as.days(value);
        }

        @Override
        public @Nullable Object read(Column column, IntFunction<@Nullable Number> numbers) {
            Number days = numbers.apply(0);
            Instant time = days == null ? null : Instant.ofEpochMilli(Math.round(days.doubleValue() * 86_400e3));
            return time == null ? null : time.toString().replace("T00:00:00Z", "");
        }
    }

    record OfCategory() implements ColumnCodec {
        @Override
        public @Nullable Object convert(Object value, Conversions as) {
            return as.category(value);
        }

        @Override
        public float[] write(Column column, RawRow row, int index, float[] record, int at) {
            record[at] = row.category(index);
            return record;
        }

        @Override
        public @Nullable Object read(Column column, IntFunction<@Nullable Number> numbers) {
            Number x = numbers.apply(0);
            return x == null
                    ? null
                    : x.intValue() < 0 ? "(rare)" : column.categories().get(x.intValue());
        }
    }

    record OfArray() implements ColumnCodec {
        @Override
        public Object convert(Object value, Conversions as) {
            return as.array(value);
        }

        @Override
        public float[] write(Column column, RawRow row, int index, float[] record, int at) {
            requireLength(column, row.length(index));
            for (int j = 0; j < column.numbers(); j++) {
                record[at + j] = (float) row.number(index, j);
            }
            return record;
        }

        @Override
        public Object read(Column column, IntFunction<@Nullable Number> numbers) {
            return IntStream.range(0, column.numbers()).mapToObj(numbers).toList();
        }
    }

    /** A column that stands in the second part of a record. */
    sealed interface OfEntries extends ColumnCodec {
        /** Returns the index and the value of each entry. */
        float[] entries(Column column, RawRow row, int index);

        @Override
        default float[] write(Column column, RawRow row, int index, float[] record, int at) {
            float[] entries = entries(column, row, index);
            float[] longer = Arrays.copyOf(record, record.length + 1 + entries.length);
            longer[record.length] = entries.length / 2f;
            System.arraycopy(entries, 0, longer, record.length + 1, entries.length);
            return longer;
        }
    }

    record OfText() implements OfEntries {
        @Override
        public boolean isBag() {
            return true;
        }

        @Override
        public @Nullable Object convert(Object value, Conversions as) {
            return as.text(value);
        }

        @Override
        public float[] entries(Column column, RawRow row, int index) {
            int[] words = ((Transform.Entries) column.transform()).words(row.text(index));
            return ColumnCodec.nonZero(words.length, j -> words[j], j -> HashedWords.value(words.length));
        }
    }

    record OfSparse() implements OfEntries {
        @Override
        public Object convert(Object value, Conversions as) {
            return as.array(value);
        }

        @Override
        public float[] entries(Column column, RawRow row, int index) {
            requireLength(column, row.length(index));
            return row.entries(index);
        }
    }

    /** Keys with numbers. Entry 0 stands for all rare and unseen keys, and the column's categories follow. */
    sealed interface OfKeys extends OfEntries {
        int MOST_KEYS = 10_000;

        /** Returns the factor of each number in a row that has so many. */
        float weight(int keys);

        /** Returns SQL that cuts a column down to {@link #MOST_KEYS}. */
        String shortened(String column);

        default void requireSize(Column column, int size) {
            if (size > MOST_KEYS) {
                throw InvalidInputException.of(
                        "Invalid row: " + size + " elements in column " + column.name() + " (expected at most "
                                + MOST_KEYS + "; in SQL, write " + shortened(SqlName.of(column.name())) + ")");
            }
        }

        /** Returns the entries of Java's keys and their numbers. */
        default float[] convert(List<?> keys, IntToDoubleFunction numbers, Conversions as) {
            List<@Nullable Integer> indices = new ArrayList<>();
            keys.forEach(key -> indices.add(key == null ? null : as.category(key)));
            return ColumnCodec.nonZero(
                    keys.size(),
                    j -> Objects.requireNonNull(indices.get(j)),
                    j -> indices.get(j) == null ? 0 : numbers.applyAsDouble(j));
        }

        /** Sorts them, so that their order changes no bit of a prediction. If training had no rare key, an unseen one gets the value 0. */
        @Override
        default float[] entries(Column column, RawRow row, int index) {
            float[] given = row.entries(index);
            long[] sorted = new long[given.length / 2];
            requireSize(column, sorted.length);
            Arrays.setAll(
                    sorted,
                    j -> (((long) given[2 * j] + 1) << 32)
                            | Integer.toUnsignedLong(Float.floatToIntBits(given[2 * j + 1])));
            Arrays.sort(sorted);
            float[] entries = new float[given.length];
            for (int j = 0; j < sorted.length; j++) {
                entries[2 * j] = (float) (sorted[j] >> 32);
                boolean isLearnt = entries[2 * j] > 0 || column.pooledShare() > 0;
                entries[2 * j + 1] = isLearnt ? weight(sorted.length) * Float.intBitsToFloat((int) sorted[j]) : 0;
            }
            return entries;
        }
    }

    record OfList() implements OfKeys {
        @Override
        public boolean isBag() {
            return true;
        }

        @Override
        public Object convert(Object value, Conversions as) {
            return convert(as.elements(value), j -> 1, as);
        }

        @Override
        public float weight(int keys) {
            return HashedWords.value(keys);
        }

        @Override
        public String shortened(String column) {
            return "slice(" + column + ", 1, " + MOST_KEYS + ")";
        }
    }

    record OfMap() implements OfKeys {
        @Override
        public Object convert(Object value, Conversions as) {
            if (!(value instanceof Map<?, ?> map)) {
                throw as.invalid(value, "a map to numbers");
            }
            double[] numbers = as.array(map.values());
            return convert(as.elements(map.keySet()), j -> numbers[j], as);
        }

        @Override
        public float weight(int keys) {
            return 1;
        }

        @Override
        public String shortened(String column) {
            return "map_from_entries(slice(map_entries(" + column + "), 1, " + MOST_KEYS + "))";
        }
    }
}
