package org.quorumsgd.run;

import java.util.List;

/**
 * What has slowed a run down, in {@code summary.json}.
 *
 * @param slowExecutors those for which the others had to wait round after round
 */
public record Faults(List<Restart> restarts, List<String> slowExecutors) {
    public Faults {
        restarts = List.copyOf(restarts);
        slowExecutors = List.copyOf(slowExecutors);
    }
}
