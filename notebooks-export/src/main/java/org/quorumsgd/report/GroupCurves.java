package org.quorumsgd.report;

import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/**
 * The curves of a configuration over its seeds. They are aligned by epoch, because the rounds of two seeds may differ in length. A point has
 * the values of the runs that have got so far.
 *
 * @param curves for each measure, the runs' values by the round of the longest run
 * @param axes the mean epoch and times, by the same rounds
 */
record GroupCurves(Map<Column, NavigableMap<Long, Sample>> curves, Map<Column, Polyline> axes) {
    /** More would hardly widen a band, and all are in memory at once. */
    private static final int MOST_RUNS = 30;

    private static final int MOST_POINTS = 128;
    private static final int AXIS_POINTS = 24;

    static GroupCurves read(SeedGroup group, List<Column> measures) {
        List<Directory> directories = group.drawn().stream()
                .limit(MOST_RUNS)
                .map(RunResult::directory)
                .toList();
        List<RunCurves> runs = RunFiles.readAll(directories, (files, facts) -> RunCurves.read(files, measures));
        Map<Column, NavigableMap<Long, Sample>> curves = new LinkedHashMap<>();
        Map<Column, Polyline> axes = new LinkedHashMap<>();
        List<Polyline> epochs =
                runs.stream().map(run -> run.curve(RoundsTable.EPOCH)).toList();
        int longest = IntStream.range(0, runs.size())
                .boxed()
                .max(Comparator.comparingDouble(at -> epochs.get(at).inverse().end()))
                .orElse(-1);
        if (longest < 0) {
            return new GroupCurves(curves, axes);
        }
        Alignment alignment = new Alignment(epochs, longest);
        for (Column measure : measures) {
            List<Polyline> each = runs.stream().map(run -> run.curve(measure)).toList();
            NavigableMap<Long, Sample> points = new TreeMap<>();
            for (double round : thinned(each.get(longest).x(), MOST_POINTS)) {
                points.put(
                        (long) round,
                        alignment.at(round, (run, own) -> each.get(run).at(own)));
            }
            if (!points.isEmpty()) {
                curves.put(measure, points);
            }
        }
        double[] rounds =
                thinned(runs.get(longest).curve(RoundsTable.WALL_SECONDS).x(), AXIS_POINTS);
        for (Column axis : RunCurves.AXES) {
            List<Polyline> each = runs.stream().map(run -> run.curve(axis)).toList();
            if (!each.get(longest).isEmpty() && rounds.length > 0) {
                double[] means = Arrays.stream(rounds)
                        .map(round -> alignment
                                .at(round, (run, own) -> each.get(run).clockAt(own))
                                .mean())
                        .toArray();
                axes.put(axis, new Polyline(rounds, means));
            }
        }
        return new GroupCurves(curves, axes);
    }

    private interface ValueOfRun {
        double at(int run, double round);
    }

    /** Finds the round in which each run was at the same epoch as the longest. Runs without epochs are aligned by round. */
    private record Alignment(List<Polyline> epochs, int longest) {
        Sample at(double round, ValueOfRun value) {
            double epoch = epochs.get(longest).clockAt(round);
            return new Sample(IntStream.range(0, epochs.size())
                    .mapToObj(run -> value.at(
                            run,
                            run == longest || Double.isNaN(epoch)
                                    ? round
                                    : epochs.get(run).inverse().clockAt(epoch)))
                    .toList());
        }
    }

    /** Keeps evenly spaced ones, with the first and the last. */
    private static double[] thinned(double[] values, int most) {
        return values.length <= most
                ? values
                : IntStream.range(0, most)
                        .mapToDouble(at -> values[at * (values.length - 1) / (most - 1)])
                        .toArray();
    }

    /** Returns it as the page's script reads it. */
    Map<String, Object> json() {
        Map<String, Object> curvesJson = new LinkedHashMap<>();
        curves.forEach((measure, points) -> {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("round", List.copyOf(points.keySet()));
            json.put(
                    "mean",
                    points.values().stream()
                            .map(sample -> PageJson.number(sample.mean()))
                            .toList());
            if (points.values().stream().anyMatch(sample -> sample.size() > 1)) {
                json.put(
                        "low",
                        points.values().stream()
                                .map(sample -> PageJson.number(sample.lowest()))
                                .toList());
                json.put(
                        "high",
                        points.values().stream()
                                .map(sample -> PageJson.number(sample.highest()))
                                .toList());
            }
            curvesJson.put(measure.name(), json);
        });
        Map<String, Object> axesJson = new LinkedHashMap<>();
        axes.forEach((axis, line) -> {
            axesJson.put(
                    "round",
                    Arrays.stream(line.x()).mapToObj(round -> (long) round).toList());
            axesJson.put(
                    axis.name(),
                    Arrays.stream(line.y()).mapToObj(PageJson::number).toList());
        });
        return Map.of("curves", curvesJson, "axes", axesJson);
    }
}
