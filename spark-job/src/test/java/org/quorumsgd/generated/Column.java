package org.quorumsgd.generated;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A column with the Java values of all its rows.
 *
 * @param values with null for a gap, a list for an array, and a map for a map or a struct
 */
record Column(String name, Kind kind, List<@Nullable Object> values) {
    static Column of(String name, Kind kind, int rows, IntFunction<@Nullable Object> value) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int row = 0; row < rows; row++) {
            values.add(value.apply(row));
        }
        return new Column(name, kind, values);
    }

    Column rows(int from, int to) {
        return new Column(name, kind, values.subList(from, to));
    }
}
