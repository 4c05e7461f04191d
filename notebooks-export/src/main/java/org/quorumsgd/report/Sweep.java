package org.quorumsgd.report;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.CurvesTable;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;

/**
 * The results of a comparison over the parameters in which its configurations differ. The gains of a simulation are one more parameter.
 *
 * @param axes those with numbers first
 * @param points empty if the configurations differ only in their labels
 */
public record Sweep(RankingMetric metric, List<Axis> axes, List<Point> points) {
    /** The parameter whose values are the labels of {@code batch.runs}. */
    public static final String LABEL = "label";

    public static final String GAIN = "gain";

    /** The value of a configuration that does not name the parameter. */
    private static final String UNSTATED = "default";

    private static final Pattern BEFORE_SETTING = Pattern.compile(", (?=[\\w.-]+=)");
    private static final Pattern SETTING = Pattern.compile("(?s)([\\w.-]+)=(.*)");
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d{1,3})?");

    /** @param values in rising order if all are numbers, and otherwise in that of the batch */
    public record Axis(String name, List<String> values, boolean isNumeric) {
        static Axis of(String name, List<Point> points) {
            List<String> values =
                    points.stream().map(point -> point.value(name)).distinct().toList();
            boolean isNumeric = values.stream().allMatch(NUMBER.asMatchPredicate());
            return new Axis(
                    name,
                    isNumeric
                            ? values.stream()
                                    .sorted(Comparator.comparing(BigDecimal::new))
                                    .toList()
                            : values,
                    isNumeric);
        }
    }

    /**
     * One configuration over its seeds.
     *
     * @param group see {@link ComparedRun#group}
     * @param result the finite values of the metric
     * @param diverged the share of the runs that have ended
     * @param stability theory predicts a divergence from 1 on; NaN if it says nothing
     */
    public record Point(
            String group,
            Map<String, String> parameters,
            Sample result,
            Sample spread,
            double diverged,
            double stability) {
        public String value(String parameter) {
            return parameters.getOrDefault(parameter, UNSTATED);
        }
    }

    public static Sweep of(Comparison comparison) {
        return of(comparison, new StabilityRatios());
    }

    static Sweep of(Comparison comparison, StabilityRatios ratios) {
        RankingMetric metric = comparison.rankings().get(0).metric();
        // If the data of a configuration have changed, its newest runs come first. Other metrics cannot share the plot.
        Map<String, SeedGroup> byLabel = new LinkedHashMap<>();
        comparison.rankings().stream()
                .filter(ranking ->
                        ranking.metric().equals(metric) || ranking.ranked().isEmpty())
                .flatMap(ranking -> ranking.groups().stream())
                .forEach(group -> byLabel.putIfAbsent(group.runs().get(0).group(), group));
        List<Point> points = new ArrayList<>();
        comparison.runs().stream()
                .map(ComparedRun::group)
                .distinct()
                .filter(byLabel::containsKey)
                .forEach(label -> points.addAll(
                        points(parameters(label), Objects.requireNonNull(byLabel.get(label)), metric, ratios)));
        if (metric.equals(RankingMetric.OF_SIMULATIONS)) {
            points.removeIf(point -> !point.parameters().containsKey(GAIN)); // simulations that have no gains yet
        }
        List<Axis> axes = points.stream()
                .flatMap(point -> point.parameters().keySet().stream())
                .distinct()
                .map(name -> Axis.of(name, points))
                .filter(axis -> axis.values().size() > 1)
                .sorted(Comparator.comparing(axis -> !axis.isNumeric()))
                .toList();
        boolean hasShape = axes.stream().anyMatch(axis -> !axis.name().equals(LABEL));
        return new Sweep(metric, axes, hasShape ? points : List.of());
    }

    /** A group's name is a label, settings such as {@code agents=4}, or both. */
    private static Map<String, String> parameters(String name) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String part : BEFORE_SETTING.split(name, -1)) {
            Matcher setting = SETTING.matcher(part);
            if (setting.matches()) {
                parameters.put(setting.group(1), setting.group(2));
            } else {
                parameters.put(LABEL, part);
            }
        }
        return parameters;
    }

    private static List<Point> points(
            Map<String, String> parameters, SeedGroup group, RankingMetric metric, StabilityRatios ratios) {
        String label = group.runs().get(0).group();
        List<RunResult> ended = group.runs().stream()
                .filter(run ->
                        run.result() != null && (run.isDone() || run.status().equals(SeedGroup.DIVERGED)))
                .map(ComparedRun::begun)
                .toList();
        List<Double> stability = ended.isEmpty() ? List.of() : ratios.of(ended.get(0));
        if (ended.isEmpty() || ended.get(0).ends().isEmpty()) {
            return List.of(new Point(
                    label,
                    parameters,
                    finite(group.results(metric.key()).values()),
                    finite(group.results(RoundsTable.SPREAD.name()).values()),
                    (double) group.count(SeedGroup.DIVERGED) / ended.size(),
                    stability.isEmpty() ? Double.NaN : stability.get(0)));
        }
        Map<Double, List<Row>> byGain = ended.stream()
                .flatMap(run -> run.ends().stream())
                .collect(Collectors.groupingBy(
                        end -> end.number(CurvesTable.GAIN), LinkedHashMap::new, Collectors.toList()));
        List<Point> points = new ArrayList<>();
        byGain.forEach((gain, ends) -> {
            Map<String, String> all = new LinkedHashMap<>();
            all.put(GAIN, BigDecimal.valueOf(gain).stripTrailingZeros().toPlainString());
            all.putAll(parameters);
            all.keySet().removeAll(List.of("coupling.gain", "simulation.gains", "gains"));
            points.add(new Point(
                    label,
                    all,
                    finite(column(ends, CurvesTable.LOSS)),
                    finite(column(ends, CurvesTable.SPREAD)),
                    new Sample(column(ends, CurvesTable.DIVERGED_SHARE)).mean(),
                    points.size() < stability.size() ? stability.get(points.size()) : Double.NaN));
        });
        return points;
    }

    private static List<Double> column(List<Row> rows, Column column) {
        return rows.stream().map(row -> row.number(column)).toList();
    }

    private static Sample finite(List<Double> values) {
        return new Sample(values.stream().filter(Double::isFinite).toList());
    }

    /** Returns it as {@code sweep.js} reads it. */
    Map<String, Object> json() {
        return Map.of(
                "metric", metric,
                "axes",
                        axes.stream()
                                .map(axis -> Map.of(
                                        "name", axis.name(), "values", axis.values(), "isNumeric", axis.isNumeric()))
                                .toList(),
                "points", points.stream().map(this::json).toList());
    }

    private Map<String, @Nullable Object> json(Point point) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put(
                "at",
                axes.stream()
                        .map(axis -> axis.values().indexOf(point.value(axis.name())))
                        .toList());
        json.put("group", point.group());
        json.put("result", json(point.result()));
        json.put("spread", json(point.spread()));
        json.put("diverged", PageJson.rough(point.diverged()));
        json.put("stability", PageJson.number(point.stability()));
        return json;
    }

    private static List<@Nullable Number> json(Sample sample) {
        return Arrays.asList(
                PageJson.number(sample.mean()), PageJson.number(sample.lowest()), PageJson.number(sample.highest()));
    }
}
