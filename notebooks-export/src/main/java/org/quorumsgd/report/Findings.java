package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Puts rankings into words. Each sentence names its metric, because it may be quoted alone. */
final class Findings {
    private static final int MOST_NAMES = 3;
    private static final int MOST_DATA_SETS = 5;

    private Findings() {}

    static List<String> of(List<Ranking> rankings, List<ComparedRun> runs) {
        List<String> sentences = new ArrayList<>();
        List<String> withdrawn = runs.stream()
                .filter(run -> run.status().equals(GateVerdict.WITHDRAWN))
                .map(ComparedRun::id)
                .toList();
        if (!withdrawn.isEmpty()) {
            sentences.add("Withdrawn after delivery, and not ranked: " + listed(withdrawn) + ".");
        }
        if (rankings.size() == 1) {
            sentences.addAll(of(rankings.get(0)));
            return sentences;
        }
        sentences.add("The data of these runs differ, so each of their " + rankings.size()
                + " data sets has its own ranking.");
        rankings.stream()
                .limit(MOST_DATA_SETS)
                .forEach(ranking -> sentences.add("On " + ranking.data() + ". " + String.join(" ", of(ranking))));
        return sentences;
    }

    private static List<String> of(Ranking ranking) {
        List<SeedGroup> ranked = ranking.ranked();
        if (ranked.isEmpty()) {
            return List.of("No run has delivered a model with a result.");
        }
        RankingMetric metric = ranking.metric();
        SeedGroup best = ranked.get(0);
        List<String> equal = ranked.stream()
                .filter(group -> best.isLevelWith(group, metric))
                .map(SeedGroup::name)
                .toList();
        int seeds = best.bySeed(metric).size();
        String subject = ranked.size() == 1
                ? best.name()
                : equal.size() > 1 ? listed(equal) + " are equally good" : best.name() + " is best";
        List<String> sentences = new ArrayList<>();
        sentences.add(subject + ": " + metric.name() + " "
                + Digits.of(best.results(metric.key()).mean(), 3) + ", "
                + (seeds == 1 ? "one seed" : "the mean of " + seeds + " seeds") + ".");
        sentences.addAll(ranking.remarks());
        if (ranking.baseline() > 0) {
            againstBaseline(ranking).ifPresent(sentences::add);
        }
        if (ranked.size() > equal.size()) {
            sentences.add(others(ranked, metric));
        }
        return sentences;
    }

    private static Optional<String> againstBaseline(Ranking ranking) {
        RankingMetric metric = ranking.metric();
        SeedGroup baseline = ranking.groups().get(ranking.baseline());
        SeedDifference difference =
                SeedDifference.to(baseline, ranking.ranked(), metric).get(0);
        if (difference.seeds() == 0) {
            return Optional.empty();
        }
        double size = Math.abs(difference.value());
        String by = "Seed by seed, its " + metric.name() + " is " + Digits.of(size, 2)
                + (difference.value() > 0 ? " above" : " below") + " that of " + baseline.name();
        return Optional.of(
                Double.isNaN(difference.halfWidth())
                        ? by + "."
                        : by + " (" + Digits.of(size - difference.halfWidth(), 2) + " to "
                                + Digits.of(size + difference.halfWidth(), 2) + ")"
                                + (difference.isCertain()
                                        ? ", a significant difference."
                                        : ", which is not significant."));
    }

    private static String others(List<SeedGroup> ranked, RankingMetric metric) {
        List<SeedDifference> differences = SeedDifference.to(ranked.get(0), ranked, metric);
        if (differences.stream().allMatch(difference -> Double.isNaN(difference.halfWidth()))) {
            return "With fewer than two common seeds, differences in " + metric.name()
                    + " cannot be tested for significance.";
        }
        List<String> alike = IntStream.range(1, ranked.size())
                .filter(at -> !differences.get(at).isCertainlyWorse(metric)
                        && !ranked.get(0).isLevelWith(ranked.get(at), metric))
                .mapToObj(at -> ranked.get(at).name())
                .toList();
        String rate = " (false alarm rate 1 in " + Math.round(1 / SeedDifference.FALSE_ALARMS) + ").";
        return alike.isEmpty()
                ? "All other configurations have a significantly worse " + metric.name() + rate
                : "These seeds cannot distinguish its " + metric.name() + " from that of " + listed(alike) + rate;
    }

    /** Lists the first few of some names. */
    static String listed(List<String> names) {
        int rest = names.size() > MOST_NAMES + 1 ? names.size() - MOST_NAMES : 0;
        List<String> shown = new ArrayList<>(names.subList(0, names.size() - rest));
        String last = rest > 0 ? rest + " more" : shown.remove(shown.size() - 1);
        String between = names.stream().anyMatch(name -> name.contains(",")) ? "; " : ", ";
        return shown.isEmpty() ? last : String.join(between, shown) + " and " + last;
    }
}
