package org.quorumsgd.platform.driver;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import sun.misc.Signal;

class InterruptionTest {
    /** A second order to end would end this JVM. */
    @Test
    void aTerminalThatClosesIsNoSecondOrder() {
        try (Interruption interruption = new Interruption()) {
            interruption.request(new Signal("HUP"));
            interruption.request(new Signal("TERM"));
            interruption.request(new Signal("HUP"));
            assertThat(interruption.requested()).isTrue();
        }
    }
}
