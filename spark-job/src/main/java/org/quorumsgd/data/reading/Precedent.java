package org.quorumsgd.data.reading;

import java.util.Optional;
import java.util.Set;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.run.SplitRule;

/**
 * How a run has read and split its table, for one that reads a table after it.
 *
 * @param isBinding whether it is the same run and table, so that nothing is chosen again. A warm start only inherits what still suits its table.
 */
public record Precedent(
        Optional<TableReading> reading, Set<Quirk> quirks, Optional<SplitRule> split, boolean isBinding) {

    public static final Precedent NONE = inherited(Optional.empty(), Optional.empty());

    public static Precedent inherited(Optional<TableReading> reading, Optional<SplitRule> split) {
        return new Precedent(reading, Set.of(), split, false);
    }

    public Precedent with(Set<Quirk> others) {
        return new Precedent(reading, others, split, isBinding);
    }
}
