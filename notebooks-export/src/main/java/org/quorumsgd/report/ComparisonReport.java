package org.quorumsgd.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Column;

/**
 * The report of several runs.
 *
 * @param title what the runs have in common
 * @param facts of the runs that have files
 * @param nights what earlier nights say of this one, if it is one
 */
public record ComparisonReport(
        String title,
        Comparison comparison,
        List<RunFacts> facts,
        @Nullable EarlierNights nights) implements Report {

    /**
     * Reads and compares runs.
     *
     * @param directories of runs, or with those of runs inside
     * @throws InvalidInputException with the first problem of each file that is missing or broken
     */
    public static ComparisonReport read(List<Directory> directories) throws IOException {
        Directory first = directories.get(0);
        List<RunFacts> facts = new ArrayList<>();
        List<RunResult> results = RunFiles.readAll(directories, (files, run) -> {
            facts.add(run);
            return RunResult.read(files, run);
        });
        Comparison comparison = Comparison.of(directories, facts, results, true);
        return new ComparisonReport(
                directories.size() == 1 ? first.name() : comparison.runs().size() + " runs", comparison, facts, null);
    }

    @Override
    public ComparisonReport since(EarlierNights earlier) {
        return new ComparisonReport(earlier.title(), comparison, facts, earlier);
    }

    @Override
    public String html(Directory place) throws IOException {
        Map<String, String> pages = new HashMap<>();
        String below = place.path() + "/";
        for (RunFacts run : facts) {
            String path = run.directory().path();
            if (path.startsWith(below) && run.directory().has(Report.FILE)) {
                pages.put(run.id(), PageLink.to(path.substring(below.length()) + "/" + Report.FILE));
            }
        }
        ComparisonPage page = new ComparisonPage(Integer.MAX_VALUE, run -> pages.get(run.id()));
        return ReportPage.html(title, "comparison", page.json(title, comparison, nights), details(page, pages));
    }

    @Override
    public List<Figure> figures() {
        return ComparisonFigures.of(comparison.bestFirst());
    }

    /** Returns what the page keeps behind a click. */
    private Map<String, Object> details(ComparisonPage page, Map<String, String> pages) {
        Map<String, Object> groups = new LinkedHashMap<>();
        Map<String, RunFacts> byId = facts.stream().collect(Collectors.toMap(RunFacts::id, Function.identity()));
        List<Map<String, String>> settings =
                facts.stream().map(ComparisonReport::settings).toList();
        List<String> keys = GroupNames.differing(settings);
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (Ranking ranking : comparison.rankings()) {
            List<String> metrics = Stream.concat(
                            Stream.of(ranking.metric().key()),
                            RunCurves.COMPARED.stream().map(Column::name))
                    .toList();
            for (SeedGroup group : ranking.groups()) {
                Map<String, Object> json = new LinkedHashMap<>(
                        GroupCurves.read(group, RunCurves.COMPARED).json());
                json.put("results", page.results(group, metrics));
                groups.put(group.name(), json);
                for (ComparedRun run : group.runs()) {
                    RunFacts its = byId.get(run.id());
                    if (its != null) {
                        rows.add(row(run, its, keys, pages.get(run.id())));
                    }
                }
            }
        }
        return Map.of(
                "groups",
                groups,
                "runs",
                rows,
                "common",
                settings.isEmpty() ? "" : lines(settings.get(0), key -> !keys.contains(key)));
    }

    private static Map<String, @Nullable Object> row(
            ComparedRun run, RunFacts facts, List<String> keys, @Nullable String page) {
        Map<String, @Nullable Object> json =
                PageJson.head(facts, 0, 0, column -> run.begun().value(column.name()), RunCurves.COMPARED);
        json.put("status", run.status());
        json.put("configuration", lines(new TreeMap<>(settings(facts)), keys::contains));
        if (page != null) {
            json.put("page", page);
        }
        return json;
    }

    private static Map<String, String> settings(RunFacts facts) {
        Map<String, String> settings = new LinkedHashMap<>(facts.configuration());
        facts.settings().forEach(settings::putIfAbsent);
        return settings;
    }

    /** Returns some settings in the form of a configuration. */
    private static String lines(Map<String, String> settings, Predicate<String> wanted) {
        return settings.entrySet().stream()
                .filter(entry -> wanted.test(entry.getKey()))
                .map(entry -> entry.getKey() + " = " + entry.getValue())
                .collect(Collectors.joining("\n"));
    }
}
