package org.quorumsgd.training.gate;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The statistics of some sampled rows. Those of two periods add up to those of both.
 *
 * @param repeats the number of rows that repeat another one, or its id
 */
record Profile(long rows, long repeats, Map<String, ColumnProfile> columns) {
    static final Profile EMPTY = new Profile(0, 0, Map.of());

    Profile plus(Profile other) {
        Map<String, ColumnProfile> both = new LinkedHashMap<>(columns);
        other.columns.forEach((name, column) -> both.merge(name, column, ColumnProfile::plus));
        return new Profile(rows + other.rows, repeats + other.repeats, both);
    }

    Optional<ColumnProfile> column(String name) {
        return Optional.ofNullable(columns.get(name));
    }
}
