package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CheckpointTimerTest {
    private long seconds;
    private final CheckpointTimer timer = timer(30);

    @Test
    void theIntervalBeginsAfterEachWrite() {
        assertThat(interval()).isEqualTo(30);
        timer.time(() -> seconds += 2);
        assertThat(interval()).isEqualTo(30);
    }

    @Test
    void onlyRepeatedSlowWritesLengthenIt() {
        timer.time(() -> seconds += 100);
        assertThat(interval()).isEqualTo(30);
        timer.time(() -> seconds += 10);
        assertThat(interval()).isEqualTo(90);
        timer.time(() -> seconds += 1);
        assertThat(interval()).isEqualTo(30);
    }

    @Test
    void aLargeStatePostponesTheFirstWriteWithinALimit() {
        timer.expect(400e6);
        assertThat(interval()).isEqualTo(72);
        timer.wrote(1);
        assertThat(interval()).isEqualTo(30);
        timer.restart();
        timer.expect(1e12);
        assertThat(interval()).isEqualTo(540);
    }

    @Test
    void faultsShortenItToTheOptimum() {
        timer.wrote(2_000_000_000L);
        seconds += 19;
        assertThat(timer.isDue(100, 0)).isFalse();
        assertThat(timer.isDue(100, 3)).isTrue();
        seconds++;
        assertThat(timer.isDue(100, 0)).isTrue();
        assertThat(timer.isDue(10_000, 0)).isFalse();
        seconds += 10;
        assertThat(timer.isDue(10_000, 0)).isTrue();
    }

    @Test
    void theIntervalBeginsWhenABackgroundWriteHasEnded() {
        seconds += 20;
        timer.wrote(0, 2_000_000_000L);
        assertThat(interval()).isEqualTo(12);
    }

    @Test
    void zeroIsNeverDue() {
        CheckpointTimer never = timer(0);
        seconds += 1000;
        assertThat(never.isDue()).isFalse();
    }

    private CheckpointTimer timer(double everySeconds) {
        return new CheckpointTimer(everySeconds, () -> seconds * 1_000_000_000);
    }

    private long interval() {
        long begin = seconds;
        while (!timer.isDue()) {
            seconds++;
        }
        return seconds - begin;
    }
}
