package org.quorumsgd.predict;

import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.model.features.ColumnCodec;
import org.quorumsgd.model.features.RawRow;

/** A row that is given as a map from the names of columns to Java's values. */
final class JavaRow implements RawRow {
    private static final Object ABSENT = new Object();

    private final @Nullable Object[] values;

    /** @throws InvalidInputException if a column is absent, or has a value of the wrong type */
    JavaRow(List<JavaColumn> columns, Map<String, ?> row) {
        values = new Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            String name = columns.get(i).name();
            Object value = find(row, name, false);
            if (ABSENT.equals(value)) {
                throw InvalidInputException.of("Invalid row: it has no column " + name
                        + " (expected all columns of training, with null for a missing value"
                        + NearestName.to(name, List.copyOf(row.keySet()))
                                .map(near -> "; it has " + near)
                                .orElse("") + ")");
            }
            values[i] = value == null ? null : columns.get(i).convert(value);
        }
    }

    /** A struct is a map, which like an object in JSON may omit its missing fields. */
    static @Nullable Object find(Map<?, ?> row, String name, boolean isStruct) {
        Object value = get(row, name, isStruct);
        for (int point = name.indexOf('.'); ABSENT.equals(value) && point >= 0; point = name.indexOf('.', point + 1)) {
            Object outer = get(row, name.substring(0, point), isStruct);
            if (outer instanceof Map<?, ?> struct) {
                Object field = find(struct, name.substring(point + 1), true);
                return ABSENT.equals(field) ? null : field;
            }
            if (outer == null || (outer instanceof Collection<?> list && list.isEmpty())) { // PHP writes {} as []
                return null;
            }
        }
        return value;
    }

    /** As in Spark, the letter case of a name does not matter. */
    private static @Nullable Object get(Map<?, ?> row, String name, boolean isStruct) {
        Object found = row.containsKey(name) ? row.get(name) : ABSENT;
        if (isStruct && (found == null || ABSENT.equals(found))) {
            for (Map.Entry<?, ?> field : row.entrySet()) {
                if (field.getValue() != null && name.equalsIgnoreCase(String.valueOf(field.getKey()))) {
                    return field.getValue();
                }
            }
        }
        if (ABSENT.equals(found)) {
            List<?> alike = row.keySet().stream()
                    .filter(key -> name.equalsIgnoreCase(String.valueOf(key)))
                    .toList();
            return alike.size() == 1 ? row.get(alike.get(0)) : found;
        }
        return found;
    }

    @Override
    public double number(int column, int element) {
        if (values[column] instanceof double[] array && array.length > 0) {
            return array[element];
        }
        return values[column] instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    @Override
    public boolean isInteger(int column) {
        return values[column] instanceof BigInteger;
    }

    @Override
    public long key(int column, int element) {
        return values[column] instanceof BigInteger code ? code.longValue() : RawRow.super.key(column, element);
    }

    @Override
    public float category(int column) {
        return (float) number(column, 0);
    }

    @Override
    public String text(int column) {
        return values[column] instanceof String text ? text : "";
    }

    @Override
    public int length(int column) {
        return values[column] instanceof double[] array ? array.length : 0;
    }

    @Override
    public float[] entries(int column) {
        return values[column] instanceof float[] entries
                ? entries
                : ColumnCodec.nonZero(length(column), j -> j, j -> number(column, j));
    }

    @Override
    public double offset() {
        return number(values.length - 1, 0);
    }
}
