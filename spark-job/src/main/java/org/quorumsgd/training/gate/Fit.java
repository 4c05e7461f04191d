package org.quorumsgd.training.gate;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorumsgd.report.Digits;

/**
 * How well a model predicts one label in some rows. Those of two periods add up to that of both.
 *
 * @param error the absolute error, or for classes the log loss
 * @param groups by the name of each frequent class, or for numbers of the rows above the median
 */
record Fit(Moments error, Map<String, Separation> groups) {
    static final Fit NONE = new Fit(Moments.NONE, Map.of());
    /** The name of the only group of a numeric label. */
    static final String HIGH = "";

    /**
     * What a model predicts for the rows of a group, and for the others. Unlike an error, the gap between them stays the same when a holiday or
     * a trend moves all labels.
     */
    record Separation(Moments inside, Moments outside) {
        double gap() {
            return inside.mean() - outside.mean();
        }

        boolean isMeasured() {
            return Math.min(inside.count(), outside.count()) >= Moments.FEWEST / 2;
        }

        /** Returns whether less than a share of an earlier gap is left, beyond chance. */
        boolean isBelow(Separation earlier, double share) {
            return isMeasured()
                    && earlier.isMeasured()
                    && earlier.gap() > 0
                    && gap() < share * earlier.gap()
                    && earlier.gap() - gap() > Moments.CERTAIN * Math.sqrt(uncertainty() + earlier.uncertainty());
        }

        private double uncertainty() {
            return inside.uncertainty() + outside.uncertainty();
        }

        Separation plus(Separation other) {
            return new Separation(inside.plus(other.inside), outside.plus(other.outside));
        }
    }

    Fit plus(Fit other) {
        Map<String, Separation> both = new TreeMap<>(groups);
        other.groups.forEach((name, group) -> both.merge(name, group, Separation::plus));
        return new Fit(error.plus(other.error), both);
    }

    /** Describes a group that the model tells from the others by less than a share of what it did in an earlier fit. */
    Optional<String> separationLostSince(Fit earlier, double share) {
        for (Map.Entry<String, Separation> group : groups.entrySet()) {
            Separation then = earlier.groups.get(group.getKey());
            Separation now = group.getValue();
            if (then != null && now.isBelow(then, share)) {
                return Optional.of((now.gap() < -then.gap() / 2 ? "is inverted for " : "no longer tells apart ")
                        + (group.getKey().equals(HIGH)
                                ? "high and low values"
                                : "the class " + group.getKey() + " and the rest")
                        + " (the gap between their predictions went from " + Digits.of(then.gap(), 2) + " to "
                        + Digits.of(now.gap(), 2) + ")");
            }
        }
        return Optional.empty();
    }
}
