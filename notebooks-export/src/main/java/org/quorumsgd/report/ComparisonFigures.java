package org.quorumsgd.report;

import java.awt.Color;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.report.drawing.Curve;
import org.quorumsgd.report.drawing.Panel;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/** The pictures of a comparison: each measure of the best groups over the epochs, with the range over their seeds. */
final class ComparisonFigures {
    /** The page's colours, in its order. */
    private static final List<Color> COLOURS = List.of(
            Panel.BLUE,
            Panel.VERMILION,
            Panel.GREEN,
            new Color(0xAA4499),
            new Color(0xB58900),
            new Color(0x332288),
            Panel.SKY_BLUE,
            new Color(0x882255));

    private record Measure(Column column, String title, String unit) {
        boolean logarithmic() {
            return column == RoundsTable.SPREAD;
        }
    }

    private static final List<Measure> MEASURES = List.of(
            new Measure(RoundsTable.TEST_ERROR, "Test error", "error rate, or 1 - R² for regression"),
            new Measure(RoundsTable.VALIDATION_ERROR, "Validation error", "error rate, or 1 - R² for regression"),
            new Measure(RoundsTable.TRAIN_LOSS, "Train loss", "loss"),
            new Measure(RoundsTable.TEST_LOSS, "Test loss", "loss"),
            new Measure(RoundsTable.SPREAD, "Spread of the agents", "mean squared distance to centre"),
            new Measure(RoundsTable.IMAGES_PER_SECOND, "Throughput", "examples / s"),
            new Measure(RoundsTable.MEAN_STALENESS, "Mean staleness", "staleness of a commit"));

    private ComparisonFigures() {}

    static List<Figure> of(List<SeedGroup> groups) {
        List<SeedGroup> best = groups.subList(0, Math.min(groups.size(), COLOURS.size()));
        List<GroupCurves> curves = best.stream()
                .map(group -> GroupCurves.read(group, RunCurves.COMPARED))
                .toList();
        boolean hasEpochs = curves.stream()
                .allMatch(each -> each.curves().isEmpty() || each.axes().containsKey(RoundsTable.EPOCH));
        List<Figure> figures = new ArrayList<>();
        for (Measure measure : MEASURES) {
            Panel panel = new Panel(measure.title(), hasEpochs ? "epoch" : "round", measure.unit()).legendBeside();
            if (measure.logarithmic()) {
                panel.logarithmic();
            }
            List<NavigableMap<Double, Sample>> points = curves.stream()
                    .map(each -> drawable(each, measure, hasEpochs ? each.axes().get(RoundsTable.EPOCH) : null))
                    .toList();
            draw(best, points, panel);
            if (panel.points() > 1) {
                figures.add(Figure.of(measure.column().name().replace('_', '-'), panel));
            }
        }
        return figures;
    }

    /** Bands first: lines are to be seen on them. */
    private static void draw(List<SeedGroup> groups, List<NavigableMap<Double, Sample>> points, Panel panel) {
        for (int at = 0; at < groups.size(); at++) {
            NavigableMap<Double, Sample> drawn = points.get(at);
            if (drawn.values().stream().anyMatch(sample -> sample.size() > 1)) {
                Curve lowest = curve(drawn, Sample::lowest);
                panel.band(groups.get(at).name(), COLOURS.get(at), lowest, curve(drawn, Sample::highest));
            }
        }
        for (int at = 0; at < groups.size(); at++) {
            panel.add(groups.get(at).name(), COLOURS.get(at), curve(points.get(at), Sample::mean));
        }
    }

    private static NavigableMap<Double, Sample> drawable(GroupCurves group, Measure measure, @Nullable Polyline axis) {
        NavigableMap<Double, Sample> points = new TreeMap<>();
        group.curves()
                .getOrDefault(measure.column(), new TreeMap<>())
                .forEach((round, sample) -> points.put(axis == null ? round : axis.clockAt(round), sample));
        points.values()
                .removeIf(
                        sample -> !Double.isFinite(sample.mean()) || (measure.logarithmic() && !(sample.lowest() > 0)));
        return points;
    }

    private static Curve curve(NavigableMap<Double, Sample> points, ToDoubleFunction<Sample> value) {
        return new Curve(
                points.keySet().stream().mapToDouble(Double::doubleValue).toArray(),
                points.values().stream().mapToDouble(value).toArray());
    }
}
