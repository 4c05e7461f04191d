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
        assertThat(timer.isDue(100)).isFalse();
        seconds++;
        assertThat(timer.isDue(100)).isTrue();
        assertThat(timer.isDue(10_000)).isFalse();
        seconds += 10;
        assertThat(timer.isDue(10_000)).isTrue();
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
