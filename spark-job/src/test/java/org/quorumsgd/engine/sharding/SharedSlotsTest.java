package org.quorumsgd.engine.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.engine.Placement;

final class SharedSlotsTest {
    /** Each word is an executor, and each digit the number of agents on one of its slots. */
    @ParameterizedTest
    @CsvSource({
        "21 11, 12, true",
        "2221 21, 28, true",
        "21 11, 11, false",
        "221, 11, false",
        "11 11, 99, false",
        "21 22, 99, false",
        "2 1, 99, false",
        "2 2 1, 99, false",
        "3 1 1, 99, false"
    })
    void sharingHelpsOnlyIfNoExecutorNeedsTwoWaves(String executors, double heap, boolean helps) {
        List<Placement.Team> teams = new ArrayList<>();
        for (String slots : executors.split(" ", -1)) {
            String id = String.valueOf(teams.size());
            slots.chars()
                    .forEach(agents ->
                            teams.add(new Placement.Team(id, slots.length(), Collections.nCopies(agents - '0', 0))));
        }
        assertThat(SharedSlots.shortenRound(teams, new AgentHeap(1, 0), heap)).isEqualTo(helps);
    }
}
