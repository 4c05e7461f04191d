package org.quorumsgd.training.gate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks for rows that have vanished. */
final class RowChecks {
    /** Of the rows of a period. */
    private static final double NOTABLE_LOSS = 0.02;

    private static final double GROSS_LOSS = 0.1;
    /** Of the rows of a whole table, whose number varies in a moving window. */
    private static final double NOTABLE_FALL = 0.1;

    private static final double GROSS_FALL = 0.25;

    private RowChecks() {}

    static Optional<Finding> ofSize(long rows, NightRecord last) {
        return rows < (1 - NOTABLE_FALL) * last.rows()
                ? Optional.of(Finding.warning("the number of rows with a label fell from %,d to %,d", last.rows(), rows)
                        .refusingIf(rows < (1 - GROSS_FALL) * last.rows()))
                : Optional.empty();
    }

    static List<Finding> of(Night night, NightRecord last, Overlap overlap) {
        Optional<Finding> size = ofSize(night.rows(), last);
        if (!overlap.isTimed()) {
            return size.stream().toList();
        }
        double[] times = night.sample().times();
        // A window of the same length has fewer rows once a busy week has left it.
        boolean isShorter = times[times.length - 1] - times[0] < (1 - GROSS_FALL) * (last.end() - last.start());
        return Stream.of(
                        inPeriods(night, last, overlap),
                        size.map(finding -> finding.refusingIf(finding.refuses() && isShorter)),
                        withoutTime(night, last, times.length))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Finding> inPeriods(Night night, NightRecord last, Overlap overlap) {
        // In a large table, each sampled row stands for several.
        double weightThen = (double) last.rows() / last.table().rows();
        double weightNow = (double) night.rows() / night.sample().size();
        double lost = 0;
        List<Period> shrunk = new ArrayList<>();
        for (Period period : overlap.periods()) {
            double then = weightThen * period.profile().rows();
            double now = weightNow * night.sample().where(period::has).size();
            if (then - now > Moments.CERTAIN * Math.sqrt(then * (weightThen + weightNow - 2))) {
                lost += then - now;
                shrunk.add(period);
            }
        }
        double common = weightThen * overlap.then().rows();
        if (!(lost > NOTABLE_LOSS * common)) {
            return Optional.empty();
        }
        // Rows whose time says when they were last changed leave the past and come back as new ones.
        double start = overlap.periods().get(0).from();
        boolean areReplaced =
                weightNow * night.sample().where(row -> row.time() >= start).size() > (1 - NOTABLE_LOSS) * common;
        boolean endsEarlier = night.sample()
                        .where(row -> row.time() >= Math.nextDown(last.end()))
                        .size()
                == 0;
        return Optional.of(Finding.warning(
                        "%,.0f of the %,.0f rows that both nights should have are gone, between %s %s and %s",
                        lost,
                        common,
                        last.time(),
                        night.timeText(shrunk.get(0).from()),
                        night.timeText(latest(shrunk.get(shrunk.size() - 1))))
                .refusingIf(!areReplaced && (endsEarlier || lost > GROSS_LOSS * common)));
    }

    private static double latest(Period period) {
        return period.from() == Math.nextDown(period.until()) ? period.from() : period.until();
    }

    private static Optional<Finding> withoutTime(Night night, NightRecord last, int timed) {
        long then = last.table().rows()
                - last.periods().stream()
                        .mapToLong(period -> period.profile().rows())
                        .sum();
        Moments before = Moments.ofShare(then, last.table().rows());
        Moments after =
                Moments.ofShare(night.sample().size() - timed, night.sample().size());
        return after.mean() > 2 * before.mean() && after.differsFrom(before)
                ? Optional.of(Finding.warning(
                        "%.1f %% of the rows have no %s, or one far from all others", 100 * after.mean(), last.time()))
                : Optional.empty();
    }
}
