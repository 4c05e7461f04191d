package org.quorumsgd.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.BatchCommands;

/**
 * The one comparison of runs, which the console, Spark's UI, the report, the notebook and notifications all show.
 *
 * @param runs in the order of their batch
 * @param rankings one for each data set
 */
public record Comparison(List<ComparedRun> runs, List<Ranking> rankings, Verdict verdict) {

    /** @param commands those that continue the runs' batch, if it has left any */
    public static Comparison of(List<ComparedRun> runs, @Nullable BatchCommands commands) {
        List<DataSet> sets = DataSet.of(runs);
        Map<String, Long> setsOfGroup = sets.stream()
                .flatMap(set -> set.runs().stream().map(ComparedRun::group).distinct())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        List<Ranking> rankings = new ArrayList<>();
        for (DataSet set : sets) {
            String number = "data set " + (rankings.size() + 1);
            List<SeedGroup> groups = new ArrayList<>();
            set.runs().stream()
                    .collect(Collectors.groupingBy(ComparedRun::group, LinkedHashMap::new, Collectors.toList()))
                    .forEach((name, members) -> groups.add(new SeedGroup(
                            setsOfGroup.getOrDefault(name, 0L) > 1 ? name + " (" + number + ")" : name, members)));
            rankings.add(Ranking.of(sets.size() > 1 ? number + ": " + set.name() : "", groups, set));
        }
        boolean hasChanged = sets.stream().anyMatch(DataSet::isOutdated);
        return new Comparison(
                runs,
                rankings,
                new Verdict(Findings.of(rankings, runs), NextStep.of(rankings, runs, hasChanged, commands)));
    }

    /**
     * Compares the runs that have been read from some directories.
     *
     * @param directories of runs, or with those of runs inside; a single batch gives its runs their labels
     * @param results of the runs, in the order of {@code facts}
     */
    public static Comparison of(List<Directory> directories, List<RunFacts> facts, List<RunResult> results)
            throws IOException {
        Directory first = directories.get(0);
        if (directories.size() == 1 && BatchRun.isIn(first)) {
            Map<String, RunResult> byId = new LinkedHashMap<>();
            results.forEach(result -> byId.put(result.directory().name(), result));
            String name =
                    facts.isEmpty() ? first.name() : facts.get(0).manifest().name();
            return of(ComparedRun.ofBatch(name, BatchRun.readAll(first), byId), RunFiles.commands(first));
        }
        Map<Map<String, String>, String> names = GroupNames.of(facts);
        List<ComparedRun> runs = new ArrayList<>();
        for (int at = 0; at < facts.size(); at++) {
            RunFacts run = facts.get(at);
            runs.add(new ComparedRun(
                    run.id(), names.getOrDefault(run.settings(), ""), run.status(), run.failure(), results.get(at)));
        }
        for (Directory directory : directories) {
            withoutFiles(directory).stream().filter(run -> !runs.contains(run)).forEach(runs::add);
        }
        return of(runs, directories.size() == 1 ? RunFiles.commands(first) : null);
    }

    /** Returns the runs that only the table of a batch has, named after that batch. */
    private static List<ComparedRun> withoutFiles(Directory batch) throws IOException {
        List<ComparedRun> runs = new ArrayList<>();
        for (BatchRun row : BatchRun.isIn(batch) ? BatchRun.readAll(batch) : List.<BatchRun>of()) {
            if (!batch.has(row.run() + "/" + RunFiles.MANIFEST)) {
                String group = row.group().isEmpty() ? batch.name() : batch.name() + "/" + row.group();
                runs.add(new ComparedRun(batch.name() + "/" + row.run(), group, row.status(), row.reason(), null));
            }
        }
        return runs;
    }

    /** Returns the groups of all rankings, by their rank within each. */
    List<SeedGroup> bestFirst() {
        return rankings.stream()
                .flatMap(ranking -> IntStream.range(0, ranking.groups().size())
                        .mapToObj(at -> Map.entry(at, ranking.groups().get(at))))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns each warning of the runs once, after the name of the first run that has it. */
    public List<String> warnings() {
        Map<String, List<String>> byRun = new LinkedHashMap<>();
        runs.stream()
                .filter(run -> run.result() != null)
                .forEach(run -> byRun.put(run.id(), run.begun().warnings()));
        return WarningsFile.merged(byRun);
    }
}
