package org.quorumsgd.score;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorumsgd.report.Digits;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.run.HeldOutProfile.Level;

/**
 * The warnings about predictions that are no numbers, all equal, or at another level than on the held-out rows.
 *
 * @param classes those of the model, or none
 */
record PredictionWarnings(PredictionSums scored, List<Level> heldOut, List<String> classes) {
    /** The mean must move by this many standard deviations between rows, and by this many between periods of the same size. */
    private static final double OF_ROWS = 0.75;

    private static final double OF_PERIODS = 5;

    /** Skewed amounts and rare classes have a mean below their deviation. For them, a change by this factor replaces the first limit. */
    private static final double RATIO = 1.75;

    private static final double RATIO_OF_A_CLASS = 3;

    /** A few rows without an offset, or for which a {@code predict} returns None, are ordinary. */
    private static final double MOST_MISSING = 0.25;

    Optional<String> notNumbers() {
        return scored.notNumbers() == 0
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "the prediction is NaN or infinite in %,d of %,d rows",
                        scored.notNumbers(),
                        scored.notNumbers() + scored.rows()));
    }

    /** @param rows all that were scored */
    Optional<String> missing(long rows) {
        long missing = rows - scored.rows() - scored.notNumbers();
        return missing > MOST_MISSING * rows
                ? Optional.of(String.format(Locale.ROOT, "%,d of %,d rows have no prediction", missing, rows))
                : Optional.empty();
    }

    Optional<String> unusual() {
        if (scored.rows() < HeldOutProfile.FEWEST_ROWS) {
            return Optional.empty();
        }
        boolean wereEqual =
                !heldOut.isEmpty() && heldOut.stream().allMatch(level -> level.deviation() <= level.drift());
        return scored.areAllEqual() && !wereEqual
                ? Optional.of(String.format(Locale.ROOT, "all %,d rows have the same prediction", scored.rows()))
                : heldOut.stream().flatMap(level -> moved(level).stream()).findFirst();
    }

    /** The scored rows may be like the table's, or like those that its weights stand for. */
    private Optional<String> moved(Level level) {
        int output = classes.isEmpty() ? 0 : classes.indexOf(level.name());
        if (output < 0 || output >= HeldOutProfile.MOST_CLASSES || level.deviation() == 0) {
            return Optional.empty();
        }
        double mean = scored.mean(output);
        double low = Math.min(level.mean(), level.weightedMean());
        double high = Math.max(level.mean(), level.weightedMean());
        double usual = Math.hypot(level.drift(), level.deviation() / Math.sqrt((double) scored.rows()));
        double shift = Math.max(low - mean, mean - high);
        double ratio = classes.isEmpty() ? RATIO : RATIO_OF_A_CLASS;
        // Sales include a few returns.
        boolean isAmount = low > 0 && scored.lowest(output) >= -low;
        boolean isLarge =
                shift > OF_ROWS * level.deviation() || (isAmount && (mean < low / ratio || mean > high * ratio));
        return isLarge && shift > OF_PERIODS * usual
                ? Optional.of("the mean " + (classes.isEmpty() ? "prediction" : "probability") + " of " + level.name()
                        + " is " + Digits.of(mean, 3) + ", but on the held-out rows it was "
                        + Digits.of(mean < low ? low : high, 3))
                : Optional.empty();
    }
}
