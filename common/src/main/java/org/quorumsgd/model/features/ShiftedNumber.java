package org.quorumsgd.model.features;

import java.util.List;

/** The distance of a number from a typical value. It keeps the digits that a float would lose if the values are large and close together.
 * A finite number stays finite, as a monotone constraint requires.
 *
 * @param direction 1 if the prediction never falls as the number rises, -1 if it never rises, and 0 without a constraint
 */
public record ShiftedNumber(Column column, int source, int element, double origin, int direction) implements Derived {
    /** The features of a larger distance are those of this one. */
    public static final double FURTHEST = 1e37;

    @Override
    public List<Integer> sources() {
        return List.of(source);
    }

    float of(ExactNumbers row) {
        double distance = row.number(source, element) - origin;
        return Double.isFinite(distance) ? (float) Math.max(-FURTHEST, Math.min(FURTHEST, distance)) : Float.NaN;
    }
}
