package org.quorumsgd.report;

import static org.quorumsgd.run.RoundsTable.TEST_ERROR;
import static org.quorumsgd.run.RoundsTable.TEST_LOSS;
import static org.quorumsgd.run.RoundsTable.TRAIN_LOSS;
import static org.quorumsgd.run.RoundsTable.VALIDATION_ERROR;
import static org.quorumsgd.run.RoundsTable.VALIDATION_LOSS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Keys;
import org.quorumsgd.run.Column;

/**
 * The configurations of one data set in the order of their delivered models. The validation rows choose the winner, so that its test figure is an
 * honest estimate. A configuration with a larger share of diverged or failed runs ranks lower, whatever its other runs have reached.
 *
 * @param data the name of the data set; empty if the comparison has no other
 * @param groups the best first, and those without a result last
 * @param ranks of the groups that have a result; equal means share one
 * @param baseline the index of the batch's first group with a result; -1 if there is none
 * @param remarks what a reader must know about the metric
 */
public record Ranking(
        String data,
        RankingMetric metric,
        List<SeedGroup> groups,
        List<Integer> ranks,
        int baseline,
        List<String> remarks) {

    /** @param groups in the order of the batch */
    static Ranking of(String data, List<SeedGroup> groups, DataSet set) {
        List<RunResult> done = groups.stream().flatMap(SeedGroup::done).toList();
        List<RunResult> known = done.isEmpty()
                ? groups.stream().flatMap(group -> group.drawn().stream()).toList()
                : done;
        List<RankingMetric> stated =
                known.stream().flatMap(run -> run.stated().stream()).distinct().toList();
        boolean followsStated = stated.size() == 1
                && done.stream()
                        .allMatch(run -> run.values().containsKey(stated.get(0).key()));
        RankingMetric metric = followsStated ? stated.get(0) : usualMetric(groups, known);
        List<String> remarks = new ArrayList<>();
        if (!followsStated && !stated.isEmpty()) {
            remarks.add("The " + metric.name() + " ranks these runs, and not the stated metric, because "
                    + (stated.size() > 1
                            ? "they state different ones."
                            : "not all of them have recorded the "
                                    + stated.get(0).name() + "."));
        }
        if (!followsStated && done.stream().map(RunResult::code).distinct().count() > 1) {
            remarks.add("The " + metric.name()
                    + " comes from different Python code or arguments. If they define it differently, rank by a common metric with "
                    + Keys.PYTHON_MAXIMIZE.name() + " or " + Keys.PYTHON_MINIMIZE.name() + ".");
        }
        if (!followsStated && done.stream().map(RunResult::loss).distinct().count() > 1) {
            remarks.add("These runs train different losses, and are ranked by their " + metric.name() + "; "
                    + Keys.SELECTION_METRIC.name() + " chooses another metric.");
        }
        if (!set.isConfirmed()) {
            remarks.add("Some runs have no checksum in common, so their " + metric.name()
                    + " is comparable only if the data have not changed between them.");
        }
        List<SeedGroup> ranked = groups.stream()
                .map(group -> Map.entry(group, cost(group, metric)))
                .sorted(Comparator.comparing((Map.Entry<SeedGroup, Double> entry) ->
                                entry.getValue().isNaN())
                        .thenComparingDouble(entry ->
                                entry.getValue().isNaN() ? 0 : entry.getKey().lostShare())
                        .thenComparing(Map.Entry::getValue))
                .map(Map.Entry::getKey)
                .toList();
        List<Integer> ranks = new ArrayList<>();
        for (int at = 0; at < ranked.size() && !ranked.get(at).bySeed(metric).isEmpty(); at++) {
            ranks.add(at > 0 && ranked.get(at - 1).isLevelWith(ranked.get(at), metric) ? ranks.get(at - 1) : at + 1);
        }
        if (!ranks.isEmpty()) {
            testFigures(ranked, metric).ifPresent(sentence -> remarks.add(0, sentence));
        }
        int baseline = groups.stream()
                .filter(group -> !group.bySeed(metric).isEmpty())
                .findFirst()
                .map(ranked::indexOf)
                .orElse(-1);
        return new Ranking(data, metric, ranked, ranks, baseline, remarks);
    }

    private static double cost(SeedGroup group, RankingMetric metric) {
        return group.bySeed(metric).isEmpty()
                ? Double.NaN
                : metric.cost(group.results(metric.key()).mean());
    }

    /** Returns the first metric that every configuration with a result has, or else that any has. Different losses cannot be compared. */
    private static RankingMetric usualMetric(List<SeedGroup> groups, List<RunResult> runs) {
        List<Column> preferred = runs.stream().map(RunResult::loss).distinct().count() <= 1
                ? List.of(VALIDATION_LOSS, VALIDATION_ERROR, TEST_ERROR, TEST_LOSS, TRAIN_LOSS)
                : List.of(VALIDATION_ERROR, VALIDATION_LOSS, TEST_ERROR, TEST_LOSS, TRAIN_LOSS);
        List<SeedGroup> measured = groups.stream()
                .filter(group -> preferred.stream().anyMatch(column -> has(group, column.name())))
                .toList();
        return RankingMetric.of(Stream.concat(
                        preferred.stream()
                                .filter(column -> measured.stream().allMatch(group -> has(group, column.name()))),
                        preferred.stream())
                .filter(column -> measured.stream().anyMatch(group -> has(group, column.name())))
                .findFirst()
                .orElse(preferred.get(0)));
    }

    /** Returns the winner's test figures, or a warning if the test rows have chosen it. */
    private static Optional<String> testFigures(List<SeedGroup> ranked, RankingMetric metric) {
        SeedGroup best = ranked.get(0);
        if (metric.key().startsWith("test_")) {
            return Optional.of("Without validation rows in every run, the " + metric.name()
                            + " has chosen the winner, so that figure is optimistic.")
                    .filter(sentence -> ranked.size() > 1 && has(best, TEST_ERROR.name()));
        }
        List<RankingMetric> usual = List.of(RankingMetric.of(TEST_ERROR), RankingMetric.of(TEST_LOSS));
        boolean isStated = metric.key().startsWith("validation_") && !usual.contains(metric.onTest());
        String figures = (isStated ? List.of(metric.onTest(), usual.get(0)) : usual)
                .stream()
                        .filter(test -> has(best, test.key()))
                        .map(test -> "a " + test.name() + " of "
                                + Digits.of(best.results(test.key()).mean(), 3))
                        .collect(Collectors.joining(" and "));
        return figures.isEmpty() ? Optional.empty() : Optional.of(best.name() + " has " + figures + ".");
    }

    private static boolean has(SeedGroup group, String metric) {
        return group.results(metric).size() > 0;
    }

    /** Returns the groups that have a result. */
    List<SeedGroup> ranked() {
        return groups.subList(0, ranks.size());
    }

    /** Returns the best group and those that have lost no more runs. Only their means can be compared. */
    List<SeedGroup> rivals() {
        return ranked().stream()
                .filter(group -> group.lostShare() == groups.get(0).lostShare())
                .toList();
    }

    /** Returns how far each group is from the one at an index. Its pair with the best has the same interval from either side. */
    List<SeedDifference> differencesTo(int index) {
        List<SeedDifference> differences = new ArrayList<>(SeedDifference.to(groups.get(index), groups, metric));
        if (index > 0) {
            SeedDifference toBest = differencesTo(0).get(index);
            differences.set(0, new SeedDifference(toBest.seeds(), -toBest.value(), toBest.halfWidth()));
        }
        return differences;
    }

    /** Returns the rank of the group at an index, or null if it has no result. */
    public @Nullable Integer rank(int index) {
        return index < ranks.size() ? ranks.get(index) : null;
    }
}
