package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/**
 * The data of a comparison's page, which {@code batch.js} draws in a report and in Spark's UI. One instance follows a running batch, and reads the
 * curves of a configuration again only if its runs have changed.
 */
public final class ComparisonPage {
    /** The curves that the page shows at once. */
    private static final List<Column> DRAWN = List.of(
            RoundsTable.VALIDATION_LOSS, RoundsTable.VALIDATION_ERROR, RoundsTable.TRAIN_LOSS, RoundsTable.SPREAD);

    /** The configurations that have curves, of which the page draws eight until the reader chooses others. */
    private static final int MOST_CURVES = 16;

    private static final int MOST_RUNNING_CURVES = 4;

    /** The best configurations, which the others can be compared with. */
    private static final int BASELINES = 30;

    /** So many points of a sweep's plot take about as much room as one row of a ranking. */
    private static final int POINTS_OF_A_ROW = 5;

    /** Two points are a difference, which the ranking shows. */
    private static final int FEWEST_POINTS = 3;

    private final int most;
    private final StabilityRatios limits = new StabilityRatios();
    private final Function<ComparedRun, @Nullable String> links;
    private final Map<SeedGroup, Map<String, Object>> curves = new HashMap<>();

    /**
     * Makes a page.
     *
     * @param most the longest that any list may be
     * @param links gives the address of a run's own page, or null
     */
    public ComparisonPage(int most, Function<ComparedRun, @Nullable String> links) {
        this.most = most;
        this.links = links;
    }

    /** Returns the data as text. */
    public String text(String title, Comparison comparison, @Nullable EarlierNights nights) {
        return PageJson.text(json(title, comparison, nights));
    }

    Map<String, @Nullable Object> json(String title, Comparison comparison, @Nullable EarlierNights nights) {
        Endings endings = Endings.of(comparison.runs());
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("title", nights == null ? title : nights.title());
        json.put("ended", endings.inWords());
        json.put("times", endings.times());
        json.put("early", endings.early().stream().limit(most).map(this::early).toList());
        json.put("warnings", comparison.warnings().stream().limit(most).toList());
        json.put("gate", gate(comparison));
        json.put("verdict", comparison.verdict().sentences());
        json.put("next", comparison.verdict().next().text());
        json.put("command", comparison.verdict().next().command());
        List<SeedGroup> drawn = drawn(comparison);
        curves.keySet().removeIf(group -> !drawn.contains(group) || group.has(ComparedRun.RUNNING));
        drawn.forEach(group -> curves.computeIfAbsent(
                group, each -> GroupCurves.read(each, DRAWN).json()));
        json.put("drawn", drawn.stream().map(SeedGroup::name).toList());
        int rows = Math.max(1, most / comparison.rankings().size());
        List<Map<String, @Nullable Object>> rankings = new ArrayList<>();
        Set<String> listed = new HashSet<>();
        for (Ranking ranking : comparison.rankings().stream().limit(most).toList()) {
            List<Integer> shown = IntStream.range(0, ranking.groups().size())
                    .filter(at -> at < rows
                            || at == ranking.baseline()
                            || drawn.contains(ranking.groups().get(at)))
                    .boxed()
                    .toList();
            shown.forEach(
                    at -> listed.add(ranking.groups().get(at).runs().get(0).group()));
            rankings.add(ranking(ranking, shown));
        }
        json.put("rankings", rankings);
        Sweep sweep = Sweep.of(comparison, limits);
        json.put(
                "sweep",
                sweep.points().size() < FEWEST_POINTS || sweep.points().size() / POINTS_OF_A_ROW > most
                        ? null
                        : sweep.json());
        json.put("nights", nights == null ? null : nights.limitedTo(listed, most));
        return json;
    }

    /** Returns the configurations that get curves, the most wanted first: the best, some that are training, the baselines, and the next best. */
    private static List<SeedGroup> drawn(Comparison comparison) {
        List<SeedGroup> begun = comparison.bestFirst().stream()
                .filter(group -> !group.drawn().isEmpty())
                .toList();
        return Stream.of(
                        begun.stream().limit(3),
                        begun.stream()
                                .filter(group -> group.has(ComparedRun.RUNNING))
                                .limit(MOST_RUNNING_CURVES),
                        comparison.rankings().stream()
                                .filter(ranking -> ranking.baseline() >= 0)
                                .map(ranking -> ranking.groups().get(ranking.baseline())),
                        begun.stream())
                .flatMap(groups -> groups)
                .distinct()
                .limit(MOST_CURVES)
                .toList();
    }

    private Map<String, Object> early(Endings.Early early) {
        return Map.of(
                "status", early.status(),
                "reason", early.reason(),
                "count", early.runs().size(),
                "runs", early.runs().stream().limit(most).map(this::link).toList());
    }

    private List<@Nullable String> link(ComparedRun run) {
        return Arrays.asList(run.id(), run.result() == null ? null : links.apply(run));
    }

    private List<Map<String, Object>> gate(Comparison comparison) {
        return comparison.runs().stream()
                .filter(run -> run.result() != null)
                .flatMap(run -> run.begun().gate().stream()
                        .map(gate ->
                                Map.<String, Object>of("run", link(run), "kind", gate.kind(), "text", gate.text())))
                .limit(most)
                .toList();
    }

    private Map<String, @Nullable Object> ranking(Ranking ranking, List<Integer> shown) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("data", ranking.data());
        json.put("metric", ranking.metric());
        json.put("count", ranking.groups().size());
        json.put("baseline", ranking.baseline() < 0 ? null : shown.indexOf(ranking.baseline()));
        json.put("differences", differences(ranking, shown));
        json.put("groups", shown.stream().map(at -> group(ranking, at)).toList());
        return json;
    }

    /** Maps the row of each possible baseline to every row's difference to it, with the half width of its interval. */
    private static Map<Integer, List<List<@Nullable Number>>> differences(Ranking ranking, List<Integer> shown) {
        Map<Integer, List<List<@Nullable Number>>> json = new LinkedHashMap<>();
        for (int row = 0; row < shown.size(); row++) {
            int index = shown.get(row);
            if (ranking.rank(index) != null && (index < BASELINES || index == ranking.baseline())) {
                List<SeedDifference> all = ranking.differencesTo(index);
                json.put(
                        row,
                        shown.stream()
                                .map(all::get)
                                .map(each ->
                                        Arrays.asList(PageJson.rough(each.value()), PageJson.rough(each.halfWidth())))
                                .toList());
            }
        }
        return json;
    }

    private Map<String, @Nullable Object> group(Ranking ranking, int index) {
        SeedGroup group = ranking.groups().get(index);
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("name", group.name());
        json.put("label", group.runs().get(0).group());
        json.put("rank", ranking.rank(index));
        json.put("duration", PageJson.rough(group.results(RunResult.SECONDS).mean()));
        json.put(
                "epoch",
                PageJson.number(group.results(RunResult.DELIVERED_EPOCH).mean()));
        json.put(
                "states",
                group.runs().stream()
                        .collect(
                                Collectors.groupingBy(ComparedRun::status, LinkedHashMap::new, Collectors.counting())));
        json.put("runs", group.runs().stream().limit(most).map(this::link).toList());
        json.put("results", results(group, List.of(ranking.metric().key())));
        json.putAll(curves.getOrDefault(group, Map.of()));
        return json;
    }

    Map<String, Object> results(SeedGroup group, List<String> metrics) {
        Map<String, Object> results = new LinkedHashMap<>();
        for (String metric : metrics) {
            Sample sample = group.results(metric);
            if (sample.size() > 0) {
                Map<String, @Nullable Object> json = new LinkedHashMap<>();
                json.put("n", sample.size());
                json.put("mean", PageJson.number(sample.mean()));
                json.put("deviation", PageJson.number(sample.standardDeviation()));
                json.put("lowest", PageJson.number(sample.lowest()));
                json.put("highest", PageJson.number(sample.highest()));
                json.put(
                        "values",
                        sample.values().stream()
                                .limit(most)
                                .map(PageJson::number)
                                .toList());
                results.put(metric, json);
            }
        }
        return results;
    }
}
