package org.quorumsgd.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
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
        return of(runs, commands, (group, members) -> group);
    }

    /** @param naming gives the name of a configuration, from its label and its runs */
    private static Comparison of(
            List<ComparedRun> runs,
            @Nullable BatchCommands commands,
            BiFunction<String, List<ComparedRun>, String> naming) {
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
                            naming.apply(name, members)
                                    + (setsOfGroup.getOrDefault(name, 0L) > 1 ? " (" + number + ")" : ""),
                            members)));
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
     * @param showsIds whether a single run that is in no batch lends its id to the name of its configuration
     */
    public static Comparison of(
            List<Directory> directories, List<RunFacts> facts, List<RunResult> results, boolean showsIds)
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
        Map<String, BatchRun> rows = new LinkedHashMap<>();
        List<ComparedRun> withoutFiles = new ArrayList<>();
        for (Directory batch : directories) {
            boolean isAmbiguous = directories.stream()
                    .anyMatch(other ->
                            other.name().equals(batch.name()) && !other.path().equals(batch.path()));
            String name = isAmbiguous ? batch.toString() : batch.name();
            for (BatchRun row : BatchRun.isIn(batch) ? BatchRun.readAll(batch) : List.<BatchRun>of()) {
                if (rows.put(batch.path() + "/" + row.run(), row) == null
                        && !batch.has(row.run() + "/" + RunFiles.MANIFEST)) {
                    String group = row.group().isEmpty() ? name : name + "/" + row.group();
                    withoutFiles.add(new ComparedRun(name + "/" + row.run(), group, row.status(), row.reason(), null));
                }
            }
        }
        List<ComparedRun> runs = new ArrayList<>();
        for (int at = 0; at < facts.size(); at++) {
            RunFacts run = facts.get(at);
            RunResult result = results.get(at);
            String group = names.getOrDefault(run.settings(), "");
            BatchRun row = rows.get(result.directory().path());
            runs.add(
                    row != null && ComparedRun.knowsMore(row, run.status())
                            ? new ComparedRun(run.id(), group, row.status(), row.reason(), result)
                            : new ComparedRun(run.id(), group, run.status(), run.failure(), result));
        }
        runs.addAll(withoutFiles);
        return of(
                runs,
                directories.size() == 1 ? RunFiles.commands(first) : null,
                showsIds && rows.isEmpty() ? Comparison::withOwnName : (group, members) -> group);
    }

    /** A run that was trained by itself is known by its id, unless that only adds a number or a date to its label. */
    private static String withOwnName(String group, List<ComparedRun> members) {
        String id = members.get(0).id();
        return members.size() == 1 && !id.contains(group) ? id + " (" + group + ")" : group;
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
