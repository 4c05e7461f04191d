package org.quorumsgd.agent;

import java.io.Serializable;

/** Weighted sums over predictions. Agents and tasks compute them for their own rows, and the driver adds them in a fixed order. */
public interface MetricSums extends Serializable {
    /** Returns new, empty sums of the same kind. */
    MetricSums empty();

    /** Adds sums of the same kind, which stay as they are. */
    void add(MetricSums other);

    /** Returns the weighted share of wrong classes, or 1 - R² for numbers. It is NaN without rows. */
    double errorRate();
}
