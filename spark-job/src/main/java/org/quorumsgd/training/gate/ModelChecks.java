package org.quorumsgd.training.gate;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorumsgd.report.Digits;
import org.quorumsgd.training.gate.Sample.Example;

/** Applies the last good model to tonight's rows, and compares it with its own record. If it fits worse, the rows have changed. */
record ModelChecks(Night night, LastGood last, Overlap overlap) {
    /** The factors on the mean absolute error or log loss of the same rows that cause a warning, and a refusal. */
    private static final double NOTABLE_ERROR_FACTOR = 1.1;

    private static final double ERROR_FACTOR = 1.25;
    /** For rows that may be other ones. */
    private static final double UNCERTAIN_ERROR_FACTOR = 2;
    /** Of the label's spread. Between two nearly perfect fits, less does not matter. */
    static final double NEGLIGIBLE = 0.02;
    /** The share of a {@link Fit.Separation} that must be left in the same rows. */
    private static final double SAME_ROWS = 2.0 / 3;

    private static final double OTHER_ROWS = 0.25;

    List<Finding> findings() {
        return night.predictions(Example::last).stream()
                .flatMap(label -> of(label).stream())
                .toList();
    }

    private Optional<Finding> of(Predictions label) {
        Map<Boolean, List<Period>> byTraining = overlap.periods().stream()
                .filter(period -> period.fits().containsKey(label.name()))
                .collect(Collectors.partitioningBy(period -> period.from() < last.heldOutFrom()));
        List<Period> heldOut = byTraining.getOrDefault(false, List.of());
        Optional<Finding> found = heldOut.isEmpty() ? onHeldOutRows(label) : inPeriods(label, heldOut);
        // A model knows its training rows too well, so even a harmless change raises their error.
        return found.or(() ->
                inPeriods(label, byTraining.getOrDefault(true, List.of())).map(finding -> finding.refusingIf(false)));
    }

    private Optional<Finding> inPeriods(Predictions label, List<Period> periods) {
        Fit then = Fit.NONE;
        Fit now = Fit.NONE;
        Sample rows = NightRecord.fitted(night.sample(), last.split().orElseThrow());
        for (Period period : periods) {
            then = then.plus(period.fits().getOrDefault(label.name(), Fit.NONE));
            now = now.plus(label.fit(rows.where(period::has)));
        }
        return compare(label, then, now, rows.where(row -> periods.stream().anyMatch(period -> period.has(row))), true);
    }

    private Optional<Finding> onHeldOutRows(Predictions label) {
        Sample rows = night.sample().where(Example::heldOut);
        return compare(
                label,
                last.record().heldOut().getOrDefault(label.name(), Fit.NONE),
                label.fit(rows),
                rows,
                !overlap.isTimed() && !overlap.isEmpty());
    }

    private Optional<Finding> compare(Predictions label, Fit then, Fit now, Sample rows, boolean areSameRows) {
        Optional<String> lost = now.separationLostSince(then, areSameRows ? SAME_ROWS : OTHER_ROWS);
        double excess = now.error().mean() - then.error().mean();
        double factor = now.error().mean() / then.error().mean();
        boolean isWorse = Math.min(now.error().count(), then.error().count()) >= Moments.FEWEST
                && factor > (areSameRows ? NOTABLE_ERROR_FACTOR : ERROR_FACTOR)
                && excess
                        > Moments.CERTAIN
                                * Math.sqrt(
                                        now.error().uncertainty() + then.error().uncertainty())
                && excess > NEGLIGIBLE * label.spread(rows);
        return lost.or(() -> Optional.of(
                                "has an error of " + Digits.of(now.error().mean(), 3) + " instead of "
                                        + Digits.of(then.error().mean(), 3))
                        .filter(text -> isWorse))
                .map(text -> Finding.warning(
                                "on tonight's rows, the last good model of %s %s%s",
                                label.name(), text, cause(label, rows))
                        .refusingIf(lost.isPresent()
                                || (areSameRows
                                        && factor > (overlap.isUncertain() ? UNCERTAIN_ERROR_FACTOR : ERROR_FACTOR))));
    }

    /** Codes that have changed places also look like other labels, so both possible causes are named. */
    private String cause(Predictions label, Sample rows) {
        List<String> columns = ErrorSources.of(label, rows, night.labels());
        return (columns.isEmpty() ? "" : ", and its errors depend most on " + String.join(", ", columns))
                + overlap.turnover()
                        .relabelling(label.name())
                        .filter(text -> !overlap.isTimed())
                        .map(text -> "; " + text)
                        .orElse("");
    }
}
