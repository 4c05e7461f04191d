package org.quorumsgd.data.table.column;

import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The kinds that the configuration or Spark ML's metadata give a column.
 *
 * @param elements those of single elements of an array or vector
 */
public record StatedKinds(Kind ofColumn, Map<Integer, Kind> elements) implements Serializable {
    public static final StatedKinds NONE = new StatedKinds(Kind.DETECTED, Map.of());

    public enum Kind {
        DETECTED,
        NUMBER,
        CATEGORY,
        ID,
        TEXT,
        DATE,
        LIST,
        /** A number with a monotone constraint. */
        RISING,
        FALLING;

        /** Returns what any single value can be, and some more. */
        static List<Kind> scalarAnd(Kind... more) {
            return Stream.concat(Stream.of(NUMBER, CATEGORY, ID), Stream.of(more))
                    .toList();
        }

        public boolean isPlainNumber() {
            return this == NUMBER;
        }

        public boolean isCategorical() {
            return this == CATEGORY || this == ID;
        }

        /** Returns the constraint: 1, -1, or 0 for none. */
        public int direction() {
            return this == RISING ? 1 : this == FALLING ? -1 : 0;
        }
    }

    public Kind of(int element) {
        return elements.isEmpty() ? ofColumn : elements.getOrDefault(element, ofColumn);
    }

    /** @param element -1 for the whole column */
    public StatedKinds with(int element, Kind kind) {
        Map<Integer, Kind> all = new HashMap<>(elements);
        all.put(element, kind);
        return element < 0 ? new StatedKinds(kind, Map.of()) : new StatedKinds(ofColumn, all);
    }
}
