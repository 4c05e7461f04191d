package org.quorumsgd.model.features;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class GrownBinsTest {
    private static BinnedNumber days(int last) {
        float[] days = new float[last + 1];
        for (int day = 0; day <= last; day++) {
            days[day] = (float) day;
        }
        return BinFitter.fit(0, CalendarPart.NONE, days, 16).orElseThrow().boundedTo(0, (float) last);
    }

    @Test
    void aYearOfNightsFollowsTheNewestDayWithoutANarrowBin() {
        BinnedNumber time = days(320);
        for (int last = 321; last < 686; last++) {
            time = BinFitter.grown(time, days(last));

            assertThat(time.edges()).isSorted().endsWith((float) last);
            assertThat(last - time.edges()[time.bins() - 1]).isBetween(last / 20f, last / 7f);
        }
        assertThat(time.bins()).isBetween(24, 32);
    }

    @Test
    void binsThatReachBeyondTheNewestLevelAreCut() {
        assertThat(BinFitter.grown(days(320), days(290)).edges()).endsWith(260, 280, 290);
    }
}
