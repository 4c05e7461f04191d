package org.quorumsgd.training.gate;

import java.util.Map;

/**
 * The rows of a night from one time until before another.
 *
 * @param fits those of the night's model, by label
 */
record Period(double from, double until, Profile profile, Map<String, Fit> fits) {
    boolean has(Sample.Example row) {
        return row.time() >= from && row.time() < until;
    }
}
