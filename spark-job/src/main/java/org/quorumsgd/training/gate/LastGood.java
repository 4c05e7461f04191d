package org.quorumsgd.training.gate;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;

/**
 * The night that a retrained model is compared with.
 *
 * @param split nothing for images
 * @param unimportant the columns whose permutation importance is within chance
 * @param heldOutTonightsRows whether its model has not been trained on the rows that tonight holds out at random
 */
record LastGood(
        NightRecord record,
        Optional<SplitRule> split,
        Set<String> unimportant,
        boolean heldOutTonightsRows,
        boolean wasWeighted) {
    private static final double MOST_CHANGED_ROWS = 0.25;

    /** @param tonight the run whose model has not seen tonight's held-out rows */
    static LastGood of(SavedRun run, SavedRun tonight) throws IOException {
        Optional<EvaluationReport> evaluation = run.directory().has(EvaluationReport.FILE)
                ? Optional.of(EvaluationReport.fromJson(
                        EvaluationReport.FILE, run.directory().read(EvaluationReport.FILE)))
                : Optional.empty();
        Set<String> unimportant = evaluation.map(EvaluationReport::importance).stream()
                .flatMap(importance -> importance.columns().stream())
                .filter(column -> !column.exceedsChance())
                .map(EvaluationReport.ColumnImportance::name)
                .collect(Collectors.toSet());
        SavedRun first = run.firstRun(List.of());
        Optional<SplitRule> split = first.split();
        // Rows that are split by a hash of their values change sides with them.
        boolean heldOut = split.flatMap(earlier -> tonight.split().filter(later -> covers(earlier, later)))
                        .isPresent()
                && !(first.seenRows().shareMissingIn(tonight.seenRows()) > MOST_CHANGED_ROWS);
        return new LastGood(
                NightRecord.of(run, evaluation),
                split,
                unimportant,
                heldOut,
                first.configuration().value(Keys.DATA_WEIGHT_COLUMN).isPresent());
    }

    static boolean covers(SplitRule earlier, SplitRule later) {
        return earlier.by() == later.by()
                && earlier.columns().equals(later.columns())
                && earlier.numbered() == later.numbered()
                && Objects.equals(earlier.together(), later.together())
                && (earlier.by() == SplitBy.FEATURES
                        ? later.testFraction() <= earlier.testFraction()
                                && later.validationFraction() <= earlier.validationFraction()
                        : later.trainingEnd() >= earlier.trainingEnd());
    }

    /** Returns whether it has recorded periods of this time column. */
    boolean isTimedBy(Optional<TimeColumn> time) {
        return !record.periods().isEmpty()
                && time.filter(column -> column.name().equals(record.time())).isPresent();
    }

    /** Returns the time from which it held out all rows, or NaN if its split is not by time. */
    double heldOutFrom() {
        return split.filter(rule -> rule.by() == SplitBy.TIME)
                .map(SplitRule::trainingEnd)
                .orElse(Double.NaN);
    }
}
