package org.quorumsgd.training.batch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TextTableTest {
    /** Labels are the user's. */
    @Test
    void aRowIsOneLineWithoutCodesForTheTerminal() {
        TextTable table = new TextTable("configuration", "runs");
        table.add("large\u001b[2J\nstep", "3");
        assertThat(table.lines()).containsExactly("  configuration    runs", "  large [2J step      3");
    }
}
