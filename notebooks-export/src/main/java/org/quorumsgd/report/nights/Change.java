package org.quorumsgd.report.nights;

import java.util.Locale;
import org.quorumsgd.report.Digits;
import org.quorumsgd.report.MeanDifference;

/**
 * A measure that has changed by enough to act on.
 *
 * @param group of runs that differ in their seed only, or all runs
 * @param before mean over the earlier nights
 * @param difference tonight's mean less that
 * @param chance that a night without a change has any difference as unlikely as this one; NaN where seeds are too few to say
 */
record Change(
        String group,
        NightMeasure measure,
        double before,
        MeanDifference difference,
        double chance,
        int runsBefore,
        int runs) {
    private static final double CONFIDENCE = 0.95;

    boolean isForTheWorse() {
        return measure.higherIsWorse == difference.value() > 0;
    }

    /** Not one of the false alarms that come every few nights. */
    boolean isCertain() {
        return chance <= NightComparison.FALSE_ALARMS;
    }

    /** How a page marks it. */
    String kind() {
        return !isForTheWorse() ? "better" : isCertain() ? "worse" : "perhaps";
    }

    double relative() {
        return difference.value() / Math.abs(before);
    }

    Change with(double itsChance) {
        return new Change(group, measure, before, difference, itsChance, runsBefore, runs);
    }

    String text() {
        String what = (isForTheWorse() ? "regression" : "improvement") + (isCertain() ? "" : ", perhaps");
        String name = group.isEmpty() ? measure.label : group + ": " + measure.label;
        String values = measure == NightMeasure.SPEED // relative to that of each group
                ? "of all runs"
                : Digits.of(before, 3) + " -> " + Digits.of(before + difference.value(), 3);
        return what + ": " + name + " " + values + " (" + Digits.signed(100 * relative(), 2) + " %" + odds() + ")";
    }

    private String odds() {
        if (Double.isNaN(chance)) {
            return "; " + (runs == 1 ? "one seed" : runs + " seeds") + ", too few to test for significance";
        }
        String error = Digits.of(100 * difference.halfWidth(CONFIDENCE) / Math.abs(before), 2);
        String nights = chance < 1e-6 ? "a million" : String.format(Locale.ROOT, "%,.0f", Math.floor(1 / chance));
        return " ± " + error + " %, expected by chance in 1 of " + nights + " nights; runs: " + runsBefore + " before, "
                + runs + " tonight";
    }
}
