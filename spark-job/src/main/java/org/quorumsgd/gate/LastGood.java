package org.quorumsgd.gate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.SplitRule;

/**
 * The night that a retrained model is compared with.
 *
 * @param first its model that has not seen the held-out rows
 * @param unimportant the columns whose permutation importance is within chance
 */
record LastGood(SavedRun first, NightProfile profile, Set<String> unimportant) {
    private static final double HOLIDAY_DAYS = 7;
    /** Of a table's period, if its times have no known unit. */
    private static final double HOLIDAY_SHARE = 0.05;

    private static final double MOST_CHANGED_ROWS = 0.25;

    static LastGood of(SavedRun run) throws IOException {
        Optional<EvaluationReport> evaluation = run.directory().has(EvaluationReport.FILE)
                ? Optional.of(EvaluationReport.fromJson(
                        EvaluationReport.FILE, run.directory().read(EvaluationReport.FILE)))
                : Optional.empty();
        Set<String> unimportant = evaluation.map(EvaluationReport::importance).stream()
                .flatMap(importance -> importance.columns().stream())
                .filter(column -> column.increase() <= 2 * column.standardError())
                .map(EvaluationReport.ColumnImportance::name)
                .collect(Collectors.toSet());
        return new LastGood(run.firstRun(List.of()), NightProfile.of(run, evaluation), unimportant);
    }

    /** Checks one of tonight's labels: on the sample and, if that shows no accident, in the whole table. */
    List<Finding> findingsIn(LabelRows sample, TableProfile table, Timeline timeline, boolean hasUnseenRows) {
        List<Finding> findings = new ArrayList<>();
        profile.labels().stream()
                .filter(before -> before.name().equals(sample.name()))
                .forEach(before -> findings.addAll(new LabelChecks(before, sample, timeline).findings(hasUnseenRows)));
        if (findings.stream().allMatch(finding -> finding.severity() == Finding.Severity.WARNING)) {
            table.labelSince(profile.table(), sample.name()).ifPresent(findings::add);
        }
        return findings;
    }

    Timeline timeline(SplitRule tonight, TableProfile table) throws IOException {
        double newest = Double.isNaN(profile.table().newest())
                ? first.seenRows().last()
                : profile.table().newest();
        return first.split()
                .filter(rule -> rule.by() == SplitBy.TIME && rule.columns().equals(tonight.columns()))
                .filter(rule -> Double.isFinite(rule.trainingEnd())
                        && Double.isFinite(newest)
                        && Double.isFinite(table.newest()))
                .map(rule -> new Timeline(
                        rule.trainingEnd(),
                        newest,
                        table.newest(),
                        rule.dates() ? HOLIDAY_DAYS : HOLIDAY_SHARE * (table.newest() - table.oldest())))
                .orElse(Timeline.NONE);
    }

    /** Returns whether this night held out what a later one does. Rows that are split by a hash of their values change sides with them. */
    boolean heldOutTheRowsOf(SavedRun tonight) throws IOException {
        SplitRule later = tonight.split().orElseThrow();
        return first.split().filter(rule -> covers(rule, later)).isPresent()
                && !(first.seenRows().shareMissingIn(tonight.seenRows()) > MOST_CHANGED_ROWS);
    }

    static boolean covers(SplitRule earlier, SplitRule later) {
        return earlier.by() == later.by()
                && earlier.columns().equals(later.columns())
                && earlier.numbered() == later.numbered()
                && (earlier.by() == SplitBy.FEATURES
                        ? later.testFraction() <= earlier.testFraction()
                                && later.validationFraction() <= earlier.validationFraction()
                        : later.trainingEnd() >= earlier.trainingEnd());
    }
}
