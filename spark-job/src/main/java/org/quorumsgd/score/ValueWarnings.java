package org.quorumsgd.score;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.report.Digits;
import org.quorumsgd.run.HeldOutProfile;

/** The warnings about features that are empty, constant or far out of range in the scored rows. */
record ValueWarnings(Tally tally, TrainingValues training) {
    private static final int FEWEST_ROWS = HeldOutProfile.FEWEST_ROWS;

    /** A column whose most frequent value had a larger share in some period may be constant. */
    private static final double NEARLY_CONSTANT = 0.9;

    /** A column that was missing more often in training may be empty in any later rows. */
    private static final double MOSTLY = 0.5;

    /** By so much the share of missing values may rise, as it does between the seasons or regions of a table. */
    private static final double RISE = 0.25;

    /** Gaps often come for a whole shop or day. More of them do no harm in a column that the model hardly uses. */
    private static final double RISE_IF_UNIMPORTANT = 0.5;

    /** The chance that sampling adds more than the margin sqrt(ln(1 / this) / 2n) to a share of n rows (Hoeffding 1963). */
    private static final double CHANCE = 1e-4;

    private static final double FAR_SHARE = 0.1;

    /** In a column that the model hardly uses, a peak does no harm. Another unit still moves nearly all values. */
    private static final double FAR_SHARE_IF_UNIMPORTANT = 0.9;

    private static final int FEWEST_FAR_VALUES = 10;

    List<String> of(Preprocessing preprocessing) {
        List<String> warnings = new ArrayList<>();
        RecordLayout layout = preprocessing.layout();
        int firstNumber = 0;
        for (int i = 0; i < preprocessing.columns().size(); i++) {
            Column column = preprocessing.columns().get(i);
            long missing = tally.count(i, Column.Status.MISSING);
            Optional<String> empty = empty(column, missing);
            // The new values of a code are unseen categories.
            Optional<String> far = tally.rows < FEWEST_ROWS
                            || training.movesOn(column)
                            || layout.categories(i).isPresent()
                    ? Optional.empty()
                    : far(column, firstNumber, tally.rows - missing);
            Optional<String> constant = far.isPresent() ? Optional.empty() : constant(column, i);
            if (!training.exempt().contains(column.name())) {
                Stream.of(empty, far, constant).flatMap(Optional::stream).forEach(warnings::add);
            }
            firstNumber += column.numbers();
        }
        return warnings;
    }

    /**
     * Describes the columns whose loss spoils the predictions. Columns that stand in for each other are each unimportant, so all count
     * if half of them are lost, or if none is known to matter.
     */
    List<String> lost(Preprocessing preprocessing) {
        List<Column> columns = preprocessing.columns();
        Map<Column, String> lost = new LinkedHashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            if (!training.exempt().contains(column.name())) {
                Optional<String> unknown = withoutKnownValue(column, i);
                emptied(column, tally.count(i, Column.Status.MISSING))
                        .or(() -> unknown)
                        .ifPresent(text -> lost.put(column, text));
            }
        }
        if (2 * lost.size() < columns.size() && columns.stream().anyMatch(this::isImportant)) {
            lost.keySet().removeIf(column -> !isImportant(column));
        }
        return List.copyOf(lost.values());
    }

    /** An export may also put a placeholder into every row, or empty a column that always had many gaps. */
    private Optional<String> withoutKnownValue(Column column, int index) {
        long unknown = tally.count(index, Column.Status.MISSING) + tally.count(index, Column.Status.UNSEEN);
        return training.heldOut(column)
                .filter(usual -> usual.important() && unknown == tally.rows && !training.movesOn(column))
                .filter(usual -> usual.unseen() <= MOSTLY
                        && Math.pow(Math.min(1, usual.missing() + usual.unseen()), (double) tally.rows) < CHANCE)
                .filter(usual -> tally.rows >= FEWEST_ROWS)
                .map(usual -> "column " + column.name() + " has no value that the model knows");
    }

    private Optional<String> empty(Column column, long missing) {
        if (missing > 0 && column.transform() instanceof Transform.Offset) {
            return Optional.of("column " + column.name() + " is missing in " + Digits.count(missing, "row")
                    + ", for which there is no prediction");
        }
        return emptied(column, missing).filter(text -> tally.rows >= FEWEST_ROWS);
    }

    private Optional<String> emptied(Column column, long missing) {
        double before = training.missing().getOrDefault(column.name(), 1.0);
        double share = (double) missing / tally.rows;
        double usual = Math.max(
                before,
                training.heldOut(column).map(HeldOutProfile.Values::missing).orElse(0.0));
        boolean isEmptied = missing == tally.rows && Math.pow(usual, (double) tally.rows) < CHANCE;
        double rise = usual > 0 && !isImportant(column) ? RISE_IF_UNIMPORTANT : RISE;
        return usual <= MOSTLY && (isEmptied || share > usual + rise + margin(tally.rows))
                ? Optional.of("column " + column.name() + " is missing in " + DataReport.percent(share)
                        + " of the rows, but in training "
                        + (before == 0 ? "it had no gaps" : "in at most " + DataReport.percent(before)))
                : Optional.empty();
    }

    /** Does the same as {@link #lost} for the inputs of a PyTorch model, of whose training values nothing is known. */
    List<String> lost(List<String> inputs) {
        List<String> lost = inputs.stream()
                .filter(name -> tally.gaps.getOrDefault(name, -1L) == tally.rows)
                .toList();
        return lost.stream()
                .filter(name -> !training.exempt().contains(name))
                .filter(name -> tally.rows >= FEWEST_ROWS || lost.size() == inputs.size())
                .map(name -> "column " + name + ", which the model reads, is missing in all rows")
                .toList();
    }

    private boolean isImportant(Column column) {
        return training.heldOut(column).map(HeldOutProfile.Values::important).orElse(true);
    }

    static double margin(long rows) {
        return Math.sqrt(-Math.log(CHANCE) / (2.0 * rows));
    }

    /** All unseen categories count as one value, and have their own warning. */
    private Optional<String> constant(Column column, int index) {
        ValueCounts counts = tally.values.get(index);
        if (counts == null
                || counts.count() < FEWEST_ROWS
                || column.isDate()
                || training.time().equals(Optional.of(column.name()))
                || tally.count(index, Column.Status.UNSEEN) > MOSTLY * counts.count()) {
            return Optional.empty();
        }
        double share = counts.largestShare();
        return training.heldOut(column)
                .filter(heldOut -> heldOut.important() && heldOut.mostAlike() < NEARLY_CONSTANT)
                .map(HeldOutProfile.Values::mostAlike)
                .filter(usual -> share == 1
                        ? Math.pow(usual, (double) counts.count()) < CHANCE
                        : share > (1 + usual) / 2 + margin(counts.count()))
                .map(usual -> DataReport.percent(share) + " of the values in column " + column.name()
                        + " are equal, but in the held-out rows at most " + DataReport.percent(usual) + " were");
    }

    /** Names the element of an array that is far out most often. */
    private Optional<String> far(Column column, int firstNumber, long present) {
        double share = isImportant(column) ? FAR_SHARE : FAR_SHARE_IF_UNIMPORTANT;
        return IntStream.range(0, column.numbers())
                .boxed()
                .max(Comparator.comparingLong(element -> tally.far(firstNumber + element)))
                .filter(element -> tally.far(firstNumber + element) >= Math.max(FEWEST_FAR_VALUES, share * present))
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
