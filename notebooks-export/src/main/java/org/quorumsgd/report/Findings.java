package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
        List<SeedGroup> rivals = ranking.rivals();
        if (rivals.isEmpty()) {
            return Stream.concat(
                            Stream.of("No run has delivered a model with a result."),
                            lost("Lost runs", ranking.groups()).stream())
                    .toList();
        }
        RankingMetric metric = ranking.metric();
        SeedGroup best = rivals.get(0);
        List<SeedDifference> differences = ranking.differencesTo(0);
        List<String> equal = names(rivals, at -> best.isLevelWith(rivals.get(at), metric));
        // Means over different seeds may mislead.
        List<String> better = names(
                rivals,
                at -> differences.get(at).isCertain() && !differences.get(at).isCertainlyWorse(metric));
        int seeds = best.bySeed(metric).size();
        String subject = ranking.ranked().size() == 1
                ? best.name()
                : !better.isEmpty()
                        ? best.name() + " has the best mean"
                        : equal.size() > 1 ? listed(equal) + " are equally good" : best.name() + " is best";
        List<String> sentences = new ArrayList<>();
        sentences.add(subject + ": " + metric.name() + " "
                + Digits.of(best.results(metric.key()).mean(), 3) + ", "
                + (seeds == 1 ? "one seed" : "the mean of " + seeds + " seeds")
                + (best.lostShare() > 0 ? ", but " + best.losses() : "") + ".");
        sentences.addAll(ranking.remarks());
        int baseline = ranking.baseline();
        if (baseline > 0
                && baseline < rivals.size()
                && !equal.contains(rivals.get(baseline).name())) {
            againstBaseline(ranking).ifPresent(sentences::add);
        }
        if (!better.isEmpty()) {
            sentences.add("On the seeds that they share, its " + metric.name() + " is significantly worse than that of "
                    + listed(better) + ".");
        } else if (rivals.size() > equal.size()) {
            sentences.add(others(ranking, differences));
        }
        lost("These have lost as many runs", rivals.subList(1, rivals.size())).ifPresent(sentences::add);
        lost(
                        "Ranked lower for their lost runs",
                        ranking.groups().subList(rivals.size(), ranking.groups().size()))
                .ifPresent(sentences::add);
        List<SeedGroup> ranked = ranking.ranked();
        List<String> partly = names(
                ranked,
                at -> ranked.get(at).runs().stream()
                        .anyMatch(run -> run.isDone() && run.status().equals(SeedGroup.DIVERGED)));
        if (!partly.isEmpty()) {
            sentences.add("Some gains have diverged in " + listed(partly) + ", and the best of the others counts.");
        }
        return sentences;
    }

    private static List<String> names(List<SeedGroup> groups, IntPredicate isWanted) {
        return IntStream.range(0, groups.size())
                .filter(isWanted)
                .mapToObj(at -> groups.get(at).name())
                .toList();
    }

    private static Optional<String> lost(String how, List<SeedGroup> groups) {
        List<String> lost = groups.stream()
                .filter(group -> group.lostShare() > 0)
                .map(group -> group.name() + " (" + group.losses() + ")")
                .toList();
        return lost.isEmpty() ? Optional.empty() : Optional.of(how + ": " + listed(lost) + ".");
    }

    private static Optional<String> againstBaseline(Ranking ranking) {
        RankingMetric metric = ranking.metric();
        SeedGroup baseline = ranking.groups().get(ranking.baseline());
        SeedDifference difference = ranking.differencesTo(ranking.baseline()).get(0);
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

    private static String others(Ranking ranking, List<SeedDifference> differences) {
        List<SeedGroup> rivals = ranking.rivals();
        RankingMetric metric = ranking.metric();
        if (differences.stream().limit(rivals.size()).allMatch(difference -> Double.isNaN(difference.halfWidth()))) {
            return "With fewer than two common seeds, differences in " + metric.name()
                    + " cannot be tested for significance.";
        }
        List<String> alike = names(
                rivals,
                at -> !differences.get(at).isCertainlyWorse(metric)
                        && !rivals.get(0).isLevelWith(rivals.get(at), metric));
        String rate = " (false alarm rate 1 in " + Math.round(1 / SeedDifference.FALSE_ALARMS) + ").";
        String which = ranking.groups().stream()
                        .anyMatch(group -> group.lostShare() > rivals.get(0).lostShare())
                ? " that have lost no more runs"
                : "";
        return alike.isEmpty()
                ? "All other configurations" + which + " have a significantly worse " + metric.name() + rate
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
