package org.quorumsgd.ensemble;

import java.util.List;
import java.util.Map;

/**
 * The numbers that a rule has left for the next round.
 *
 * @param memories that of each group
 * @param gains of all agents; empty if they are those of the configuration
 */
public record RuleState(List<Map<String, Double>> memories, List<Double> gains) {
    public static final RuleState NONE = new RuleState(List.of(), List.of());

    Map<String, Double> memory(int group) {
        return memories.isEmpty() ? Map.of() : memories.get(group);
    }
}
