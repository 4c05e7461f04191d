package org.quorumsgd.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/**
 * The report of several runs: those that differ in their seed only are one group, and groups come in the order of their results.
 *
 * @param title what the runs have in common
 * @param groups the best first
 * @param rankedBy the measure that says what is best: the lower, the better
 * @param baseline one of the groups: the first of the batch that has a result
 * @param nights what earlier nights say of this one, if it is one
 */
record ComparisonReport(
        String title,
        List<SeedGroup> groups,
        Column rankedBy,
        @Nullable SeedGroup baseline,
        Endings endings,
        Verdict verdict,
        @Nullable EarlierNights nights)
        implements Report {
    /** Settings that the page can compare the others with: the best ones, and the first of the batch. */
    private static final int BASELINES = 30;
    /** The best settings, whose curves the page draws beside the baseline's. */
    private static final int DRAWN = 3;

    /**
     * Compares runs.
     *
     * @param batch the table of the batch that they are of; empty where they are of none
     */
    static ComparisonReport of(
            String title, List<RunCurves> runs, List<BatchRun> batch, @Nullable BatchCommands commands) {
        List<SeedGroup> groups = batch.isEmpty() ? SeedGroup.of(runs) : SeedGroup.of(runs, batch);
        Column rankedBy = Ranking.measure(groups);
        // NaN comes last in this order.
        List<SeedGroup> ranked = groups.stream()
                .sorted(Comparator.comparingDouble(
                        group -> group.results(rankedBy).mean()))
                .toList();
        SeedGroup baseline = groups.stream()
                .filter(group -> !group.bySeed(rankedBy).isEmpty())
                .findFirst()
                .orElse(null);
        Endings endings = Endings.of(runs.stream().map(RunCurves::facts).toList(), batch);
        Verdict verdict =
                Verdict.of(ranked, baseline, rankedBy, endings, commands).with(Ranking.remarks(ranked, rankedBy));
        return new ComparisonReport(title, ranked, rankedBy, baseline, endings, verdict, null);
    }

    @Override
    public Report since(EarlierNights earlier) {
        return new ComparisonReport(earlier.title(), groups, rankedBy, baseline, endings, verdict, earlier);
    }

    @Override
    public List<String> text() {
        List<String> lines = new ArrayList<>(verdict.sentences());
        lines.add("Next: " + verdict.next() + (verdict.command() == null ? "" : ": " + verdict.command()));
        return lines;
    }

    @Override
    public String html(Directory place) throws IOException {
        return ReportPage.html(title, "groups", answers(place), details(place));
    }

    @Override
    public List<Figure> figures() {
        return ComparisonFigures.of(groups);
    }

    private List<RunCurves> runs() {
        return groups.stream().flatMap(group -> group.runs().stream()).toList();
    }

    /** What the page shows at once: of 200 settings the curves of four. */
    private Map<String, @Nullable Object> answers(Directory place) throws IOException {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("title", title);
        json.put("ended", endings.inWords());
        json.put("times", endings.times());
        json.put("early", early(place));
        json.put(
                "warnings",
                WarningsFile.readAll(
                        runs().stream().map(run -> run.facts().directory()).toList()));
        json.put("verdict", verdict.sentences());
        json.put("next", verdict.next());
        json.put("command", verdict.command());
        json.put("rankedBy", rankedBy.name());
        json.put("baseline", baseline == null ? null : groups.indexOf(baseline));
        json.put("differences", differences());
        json.put("nights", nights);
        json.put("groups", groups.stream().map(this::group).toList());
        return json;
    }

    private List<Map<String, Object>> early(Directory place) throws IOException {
        Map<String, @Nullable String> pages = new HashMap<>();
        for (RunCurves run : runs()) {
            if (!run.facts().status().equals("done")) {
                pages.put(run.facts().id(), page(run.facts().directory(), place));
            }
        }
        return endings.early().stream()
                .map(early -> Map.of(
                        "status",
                        early.status(),
                        "reason",
                        early.reason(),
                        "runs",
                        early.runs().stream()
                                .map(run -> Arrays.asList(run, pages.get(run)))
                                .toList()))
                .toList();
    }

    /** What the page keeps behind a click. */
    private Map<String, Object> details(Directory place) throws IOException {
        List<RunCurves> runs = runs();
        List<Map<String, String>> settings =
                runs.stream().map(run -> settings(run.facts())).toList();
        List<String> keys = GroupNames.differing(settings);
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (RunCurves run : runs) {
            rows.add(run(run, keys, place));
        }
        return Map.of(
                "groups",
                groups.stream()
                        .map(group -> Map.of("results", results(group, RunCurves.COMPARED), "curves", curves(group)))
                        .toList(),
                "runs",
                rows,
                "common",
                settings.isEmpty() ? "" : common(settings.get(0), keys));
    }

    /** From a baseline's place to each group's difference to it with the half width of its interval. */
    private Map<Integer, List<List<@Nullable Number>>> differences() {
        Map<Integer, List<List<@Nullable Number>>> json = new LinkedHashMap<>();
        for (int at = 0; at < groups.size(); at++) {
            SeedGroup other = groups.get(at);
            if ((at < BASELINES || other == baseline) && !other.bySeed(rankedBy).isEmpty()) {
                json.put(
                        at,
                        SeedDifference.to(other, groups, rankedBy).stream()
                                .map(each ->
                                        Arrays.asList(PageJson.rough(each.value()), PageJson.rough(each.halfWidth())))
                                .toList());
            }
        }
        return json;
    }

    private static Map<String, String> settings(RunFacts facts) {
        Map<String, String> settings = new LinkedHashMap<>(facts.configuration());
        facts.settings().forEach(settings::putIfAbsent);
        return settings;
    }

    /** What all runs share, in the form of a configuration. */
    private static String common(Map<String, String> settings, List<String> differing) {
        return settings.entrySet().stream()
                .filter(entry -> !differing.contains(entry.getKey()))
                .map(entry -> entry.getKey() + " = " + entry.getValue())
                .collect(Collectors.joining("\n"));
    }

    private static Map<String, @Nullable Object> run(RunCurves run, List<String> keys, Directory place)
            throws IOException {
        Map<String, @Nullable Object> json = PageJson.head(run.facts(), 0, 0, run::latest, RunCurves.COMPARED);
        Map<String, String> settings = settings(run.facts());
        json.put(
                "configuration",
                keys.stream()
                        .filter(settings::containsKey)
                        .map(key -> key + " = " + settings.get(key))
                        .collect(Collectors.joining("\n")));
        String page = page(run.facts().directory(), place);
        if (page != null) {
            json.put("page", page);
        }
        return json;
    }

    /** Where a run's own report is, from the place of this one; null where none is below it. */
    private static @Nullable String page(Directory run, Directory place) throws IOException {
        String below = place.path() + "/";
        return run.path().startsWith(below) && run.has(Report.FILE)
                ? PageLink.to(run.path().substring(below.length()) + "/" + Report.FILE)
                : null;
    }

    private Map<String, @Nullable Object> group(SeedGroup group) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("name", group.name());
        json.put(
                "rank",
                1
                        + groups.stream()
                                .takeWhile(better -> !better.isLevelWith(group, rankedBy))
                                .count());
        json.put("duration", PageJson.rough(group.meanSeconds()));
        json.put(
                "states",
                group.runs().stream()
                        .collect(Collectors.groupingBy(
                                run -> run.facts().status(), LinkedHashMap::new, Collectors.counting())));
        json.put("runs", group.runs().stream().map(run -> run.facts().id()).toList());
        json.put("results", results(group, List.of(rankedBy)));
        if (groups.indexOf(group) < DRAWN || group == baseline) {
            json.put("curves", curves(group));
        }
        json.put("epochs", PageJson.number(perRound(group, RoundsTable.EPOCH)));
        json.put("serviceTimes", PageJson.number(perRound(group, RoundsTable.VIRTUAL_TIME)));
        json.put("seconds", PageJson.number(perRound(group, RoundsTable.WALL_SECONDS)));
        return json;
    }

    private static Map<String, Object> results(SeedGroup group, List<Column> measures) {
        Map<String, Object> results = new LinkedHashMap<>();
        for (Column measure : measures) {
            Sample sample = group.results(measure);
            if (sample.size() > 0) {
                results.put(measure.name(), result(sample));
            }
        }
        return results;
    }

    private static Map<String, Object> curves(SeedGroup group) {
        Map<String, Object> curves = new LinkedHashMap<>();
        for (Column measure : RunCurves.COMPARED) {
            NavigableMap<Long, Sample> curve = group.curve(measure);
            if (!curve.isEmpty()) {
                curves.put(measure.name(), curve(curve));
            }
        }
        return curves;
    }

    /** Both measures grow evenly with the rounds, time nearly so. */
    private static double perRound(SeedGroup group, Column measure) {
        return new Sample(group.runs().stream()
                        .map(run -> run.curve(measure).points())
                        .filter(points -> !points.isEmpty())
                        .map(points -> points.lastEntry().getValue() / points.lastKey())
                        .toList())
                .mean();
    }

    private static Map<String, @Nullable Object> result(Sample sample) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("n", sample.size());
        json.put("mean", PageJson.number(sample.mean()));
        json.put("deviation", PageJson.number(sample.standardDeviation()));
        json.put("lowest", PageJson.number(sample.lowest()));
        json.put("highest", PageJson.number(sample.highest()));
        json.put("values", sample.values().stream().map(PageJson::number).toList());
        return json;
    }

    private static Map<String, Object> curve(NavigableMap<Long, Sample> curve) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("round", List.copyOf(curve.keySet()));
        List<@Nullable Number> mean = new ArrayList<>();
        List<@Nullable Number> low = new ArrayList<>();
        List<@Nullable Number> high = new ArrayList<>();
        for (Sample sample : curve.values()) {
            mean.add(PageJson.number(sample.mean()));
            low.add(PageJson.rough(sample.lowest()));
            high.add(PageJson.rough(sample.highest()));
        }
        json.put("mean", mean);
        if (Objects.requireNonNull(curve.firstEntry()).getValue().size() > 1) {
            json.put("low", low);
            json.put("high", high);
        }
        return json;
    }
}
