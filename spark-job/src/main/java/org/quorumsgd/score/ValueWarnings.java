package org.quorumsgd.score;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.features.RecordLayout;

/** The warnings about features that are empty or far out of range in the scored rows. */
record ValueWarnings(Tally tally, TrainingValues training) {
    /** Fewer rows may well be all of one kind. */
    private static final int FEWEST_ROWS = 20;

    /** A column that was missing more often in training may be empty in any later rows. */
    private static final double MOSTLY = 0.5;

    /** By so much the share of missing values may rise, as it does between the seasons or regions of a table. */
    private static final double RISE = 0.25;

    /** The chance that sampling adds more than the margin sqrt(ln(1 / this) / 2n) to a share of n rows (Hoeffding 1963). */
    private static final double CHANCE = 1e-4;

    private static final double FAR_SHARE = 0.1;
    private static final int FEWEST_FAR_VALUES = 10;

    List<String> of(Preprocessing preprocessing) {
        List<String> warnings = new ArrayList<>();
        RecordLayout layout = preprocessing.layout();
        int firstNumber = 0;
        for (int i = 0; tally.rows >= FEWEST_ROWS && i < preprocessing.columns().size(); i++) {
            Column column = preprocessing.columns().get(i);
            long missing = tally.count(i, Column.Status.MISSING);
            empty(column, missing).ifPresent(warnings::add);
            // The new values of a code are unseen categories.
            if (!training.movesOn(column) && layout.categories(i).isEmpty()) {
                far(column, firstNumber, tally.rows - missing).ifPresent(warnings::add);
            }
            firstNumber += column.numbers();
        }
        return warnings;
    }

    private Optional<String> empty(Column column, long missing) {
        double before = training.missing().getOrDefault(column.name(), 1.0);
        double share = (double) missing / tally.rows;
        double margin = Math.sqrt(-Math.log(CHANCE) / (2.0 * tally.rows));
        boolean isEmptied = missing == tally.rows && Math.pow(before, (double) tally.rows) < CHANCE;
        return before <= MOSTLY && (isEmptied || share > before + RISE + margin)
                ? Optional.of("column " + column.name() + " is missing in " + DataReport.percent(share)
                        + " of the rows, but in training "
                        + (before == 0 ? "it had no gaps" : "in at most " + DataReport.percent(before)))
                : Optional.empty();
    }

    /** Names the element of an array that is far out most often. */
    private Optional<String> far(Column column, int firstNumber, long present) {
        return IntStream.range(0, column.numbers())
                .boxed()
                .max(Comparator.comparingLong(element -> tally.far(firstNumber + element)))
                .filter(element -> tally.far(firstNumber + element) >= Math.max(FEWEST_FAR_VALUES, FAR_SHARE * present))
                .map(element -> DataReport.percent((double) tally.far(firstNumber + element) / present)
                        + " of the values in column " + column.nameOf(element)
                        + " are far outside the training range from "
                        + text(column.minimum()[element]) + " to " + text(column.maximum()[element])
                        + "; check their unit");
    }

    private static String text(float number) {
        return new BigDecimal(number, new MathContext(6)).stripTrailingZeros().toPlainString();
    }
}
