package org.quorumsgd.training.gate;

import java.util.List;

/**
 * What tonight's table and the last good one have in common. The past does not drift, so these rows can be compared strictly.
 *
 * @param isTimed whether both have the same time column
 * @param periods those of the last good night that tonight's table should still have
 * @param then the profile of the common rows in the last good night; empty if there are none
 * @param growth the factor by which their number has changed
 * @param changes how these rows differ tonight
 */
record Overlap(
        boolean isTimed,
        List<Period> periods,
        Profile then,
        double growth,
        List<Change> changes,
        Fingerprints.Turnover turnover) {
    /** A smaller share of the rows may be corrections. */
    private static final double FEW = 0.02;

    private static final double MOST = 0.6;
    /** A newest period that has grown by this factor was not complete. */
    private static final double COMPLETED = 1.1;

    static Overlap of(Night night, LastGood last) {
        NightRecord record = last.record();
        Sample sample = night.sample();
        Fingerprints.Turnover turnover = Fingerprints.of(
                        sample, record.table().columns().keySet(), night.labels())
                .since(record.fingerprints());
        double growth = (double) night.rows() / record.rows();
        double[] times = sample.times();
        if (last.isTimedBy(night.time()) && times.length > 0) {
            // A moving window may begin in the middle of a day.
            List<Period> periods = record.periods().stream()
                    .filter(period -> times[0] <= record.start() || period.from() > times[0])
                    .filter(period -> !wasIncomplete(period, night, record))
                    .toList();
            List<Period> profiled = periods.stream()
                    .filter(period -> period.profile().rows() > 0)
                    .toList();
            Profile then = profiled.stream().map(Period::profile).reduce(Profile.EMPTY, Profile::plus);
            Sample now = sample.where(row -> profiled.stream().anyMatch(period -> period.has(row)));
            return new Overlap(
                    true,
                    periods,
                    then,
                    growth * now.size() / sample.size() * record.table().rows() / then.rows(),
                    Changes.between(then, now.profile(), night),
                    turnover);
        }
        // Without a time, only the rows themselves show whether they are the same.
        List<Change> changes = Changes.between(record.table(), sample.profile(), night);
        boolean areOthers = turnover.gone() > MOST
                ? !night.hasClasses()
                        && changes.stream()
                                .anyMatch(change ->
                                        change.isNotable() && night.labels().contains(change.column()))
                : turnover.edited() < FEW && turnover.arrived() > Math.max(FEW, turnover.gone() / 2);
        return areOthers
                ? new Overlap(false, List.of(), Profile.EMPTY, growth, List.of(), turnover)
                : new Overlap(false, List.of(), record.table(), growth, changes, turnover);
    }

    private static boolean wasIncomplete(Period period, Night night, NightRecord record) {
        return period.from() == Math.nextDown(record.end())
                && (double) night.sample().where(period::has).size()
                                * night.rows()
                                / night.sample().size()
                        > COMPLETED
                                * period.profile().rows()
                                * record.rows()
                                / record.table().rows();
    }

    /** Returns whether the rows may as well be other ones as the same with a changed feature, because neither a time nor an id tells. */
    boolean isUncertain() {
        return !isTimed && turnover.gone() > MOST;
    }

    /** Returns whether about this share of the rows has left the table. */
    boolean hasLost(double share) {
        return growth < 1 - share / 2 || (!isTimed && !isUncertain() && turnover.gone() > share / 2);
    }

    /** Returns whether the nights have no rows that can be compared as the same ones. */
    boolean isEmpty() {
        return isTimed ? then.rows() == 0 : then.equals(Profile.EMPTY) && !Double.isNaN(turnover.gone());
    }
}
