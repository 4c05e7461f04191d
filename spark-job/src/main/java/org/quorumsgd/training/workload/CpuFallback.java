package org.quorumsgd.training.workload;

import java.util.List;
import org.quorumsgd.agent.Place;

/**
 * Agents that compute on the CPU where a GPU is expected.
 *
 * @param places their executors; empty if the configuration is the cause, and so all are affected
 * @param cause why, and the cure
 */
public record CpuFallback(List<Place> places, String cause) {
    /** Returns a clause that says who computes on the CPU. */
    public String text() {
        List<String> executors = places.stream()
                .map(place -> "executor " + place.executor() + " on " + place.host())
                .distinct()
                .toList();
        return (executors.isEmpty() ? "every agent" : executors.get(0)) + " computes on the CPU"
                + (executors.size() > 1 ? ", as do " + (executors.size() - 1) + " more" : "");
    }
}
