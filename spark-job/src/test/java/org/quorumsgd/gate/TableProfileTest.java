package org.quorumsgd.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TableProfileTest {
    private static final TableProfile BEFORE = table(1000, 0, 100, 10, 0);

    private static TableProfile table(long rows, double oldest, double newest, float mean, float missing) {
        return new TableProfile(rows, oldest, newest, List.of(new ColumnProfile("x", missing, true, mean, 5)));
    }

    private static boolean isRefused(TableProfile tonight, String... unimportant) {
        return tonight.findingsSince(BEFORE, List.of("x"), Set.of(unimportant)).stream()
                .anyMatch(finding -> finding.refuses(List.of()));
    }

    @Test
    void aMovingWindowMayShrinkMoreThanATableThatKeepsItsPast() {
        assertThat(isRefused(table(850, 1, 101, 10, 0))).isFalse();
        assertThat(isRefused(table(700, 1, 101, 10, 0))).isTrue();
        assertThat(isRefused(table(850, 0, 101, 10, 0))).isTrue();
        assertThat(isRefused(table(950, 0, 101, 10, 0))).isFalse();
        assertThat(isRefused(table(950, 0, 95, 10, 0))).isTrue();
    }

    @Test
    void onlyAColumnThatMattersMustKeepItsValues() {
        assertThat(isRefused(table(1000, 0, 101, 10, 0.9f))).isTrue();
        assertThat(isRefused(table(1000, 0, 101, 10, 0.9f), "x")).isFalse();
    }

    @Test
    void onlyManyNewRowsExplainAnotherMeanOfTheLabel() {
        assertThat(table(1010, 0, 101, 4, 0).labelSince(BEFORE, "x")).isPresent();
        assertThat(table(1010, 0, 101, 8, 0).labelSince(BEFORE, "x")).isEmpty();
        assertThat(table(3000, 0, 300, 4, 0).labelSince(BEFORE, "x")).isEmpty();
    }
}
