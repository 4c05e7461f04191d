package org.quorumsgd.training.gate;

import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The times from one to another, both included. */
record TimeRange(double from, double to) {
    /** Of the period of nearly all rows. */
    private static final double MARGIN = 0.1;
    /** Times the longest usual pause. */
    private static final double GAP = 3;

    /** Returns the range without placeholders such as 1970 or 2099, and without a few mistyped times that follow all others after a gap. */
    static TimeRange plausible(double[] unsorted) {
        double[] times = DoubleStream.of(unsorted).sorted().toArray();
        int first = times.length / 100;
        int last = times.length - 1 - first;
        if (times.length == 0 || times[first] == times[last]) {
            return new TimeRange(-Double.MAX_VALUE, Double.MAX_VALUE);
        }
        double margin = MARGIN * (times[last] - times[first]);
        double pause = IntStream.range(first, last)
                .mapToDouble(i -> times[i + 1] - times[i])
                .max()
                .orElseThrow();
        double beforeGap = IntStream.range(Math.max(last, times.length - Sample.FREQUENT), times.length - 1)
                .filter(i -> times[i + 1] - times[i] > GAP * pause)
                .mapToDouble(i -> times[i] + GAP * pause)
                .findFirst()
                .orElse(Double.MAX_VALUE);
        return new TimeRange(
                times[first] - Math.max(margin, pause),
                Math.min(times[last] + Math.max(margin, GAP * pause), beforeGap));
    }

    boolean has(double time) {
        return time >= from && time <= to;
    }
}
