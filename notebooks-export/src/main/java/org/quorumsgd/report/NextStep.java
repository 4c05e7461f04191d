package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.run.BatchCommands;

/**
 * What to do after a comparison.
 *
 * @param command that does it, or null if there is none to give
 */
public record NextStep(String text, @Nullable String command) {
    /** Nobody would run more seeds than these for one difference. */
    private static final int MOST_SEEDS = 20;

    /** @param dataHaveChanged whether runs have found different content in one source */
    static NextStep of(
            List<Ranking> rankings, List<ComparedRun> runs, boolean dataHaveChanged, @Nullable BatchCommands commands) {
        String resume = commands == null ? null : commands.resume();
        if (runs.stream().anyMatch(run -> run.status().equals(GateVerdict.WITHDRAWN) || isRefused(run))) {
            return new NextStep("Correct the data and train the night again", resume);
        }
        boolean cannotResume =
                runs.stream().anyMatch(run -> String.valueOf(run.reason()).startsWith("Invalid SHA-256 of "));
        if ((dataHaveChanged || cannotResume) && resume != null) {
            return new NextStep("To compare all runs on the present data, train them in a new batch", anew(resume));
        }
        Set<String> incomplete = Set.of("failed", "interrupted", "pending", ComparedRun.RUNNING, ComparedRun.WAITING);
        if (runs.stream().anyMatch(run -> incomplete.contains(run.status()))) {
            return new NextStep("Run what failed or is missing", resume);
        }
        // The runs of a retraining are delivered each for itself, and do not compete.
        boolean retrains = runs.stream()
                .anyMatch(run -> run.result() != null && run.begun().gate().isPresent());
        return rankings.stream()
                .filter(ranking -> !ranking.ranked().isEmpty())
                .findFirst()
                .map(ranking -> retrains ? use(ranking, "") : after(ranking, commands))
                .orElse(new NextStep("Try a smaller learning rate", null));
    }

    private static boolean isRefused(ComparedRun run) {
        if (run.result() == null) {
            return String.valueOf(run.reason()).startsWith(GateVerdict.NOT_TRAINED);
        }
        return run.begun()
                .gate()
                .filter(gate -> gate.kind().equals("refused") && !gate.text().contains(GateVerdict.BROKEN))
                .isPresent();
    }

    /** Returns the command without what names its directory, or null for a night, whose date does that. */
    private static @Nullable String anew(String resume) {
        int end = resume.lastIndexOf(" --run-id ");
        return end < 0 || !resume.endsWith(" --resume") ? null : resume.substring(0, end);
    }

    private static NextStep after(Ranking ranking, @Nullable BatchCommands commands) {
        List<SeedGroup> ranked = ranking.rivals();
        RankingMetric metric = ranking.metric();
        SeedGroup best = ranked.get(0);
        List<SeedDifference> differences = ranking.differencesTo(0);
        List<Integer> close = IntStream.range(1, ranked.size())
                .filter(at ->
                        !differences.get(at).isCertainlyWorse(metric) && !best.isLevelWith(ranked.get(at), metric))
                .boxed()
                .toList();
        if (close.isEmpty()) {
            return use(ranking, "");
        }
        if (close.stream().anyMatch(at -> differences.get(at).isCertain())) {
            return new NextStep("Run all configurations to their end with the same seeds", null);
        }
        SeedDifference second = differences.get(close.get(0));
        int seeds = second.seeds();
        if (seeds < 2) {
            return moreSeeds("2 more seeds would allow a significance test", 2, commands);
        }
        if (second.seedsNeeded() - seeds <= MOST_SEEDS) {
            int more = Math.max(1, (int) second.seedsNeeded() - seeds);
            return moreSeeds(
                    "About " + Digits.count(more, "more seed") + " would separate " + best.name() + " from "
                            + ranked.get(close.get(0)).name(),
                    more,
                    commands);
        }
        if (seeds < 3) {
            return moreSeeds("Two seeds are too few to tell whether the best ones differ", 2, commands);
        }
        List<String> alike = Stream.concat(
                        Stream.of(0),
                        close.stream().filter(at -> differences.get(at).seedsNeeded() - seeds > MOST_SEEDS))
                .map(at -> ranked.get(at).name())
                .toList();
        return use(
                ranking,
                "Any of " + Findings.listed(alike) + " will do; " + MOST_SEEDS
                        + " more seeds would not separate them. ");
    }

    private static NextStep use(Ranking ranking, String before) {
        RunResult best =
                ranking.groups().get(0).bestRun(ranking.metric()).orElseThrow().begun();
        String run = ShellText.quoted(Secrets.masked(best.directory().path()));
        if (!best.hasModel()) {
            return new NextStep(before + "To analyse the best run", "bin/quorum export " + run + " --to exported");
        }
        return new NextStep(
                before + "To score new rows with the best model",
                "bin/quorum score " + run + " --data NEW_ROWS --to scores");
    }

    private static NextStep moreSeeds(String text, int more, @Nullable BatchCommands commands) {
        if (commands == null || commands.reseed() == null) {
            return new NextStep(text, null);
        }
        List<Long> seeds = new ArrayList<>(commands.seeds());
        for (long seed = 1; seeds.size() < commands.seeds().size() + more; seed++) {
            if (!seeds.contains(seed)) {
                seeds.add(seed);
            }
        }
        return new NextStep(text, commands.reseed() + " --set 'batch.grid.seed=" + seeds + "'");
    }
}
