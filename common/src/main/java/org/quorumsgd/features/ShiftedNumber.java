package org.quorumsgd.features;

import java.util.List;

/** The distance of a number from a typical value. It keeps the digits that a float would lose if the values are large and close together. */
public record ShiftedNumber(Column column, int source, int element, double origin) implements Derived {
    @Override
    public List<Integer> sources() {
        return List.of(source);
    }

    float of(ExactNumbers row) {
        return (float) (row.number(source, element) - origin);
    }
}
