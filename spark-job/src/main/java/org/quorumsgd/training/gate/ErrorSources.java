package org.quorumsgd.training.gate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import org.apache.commons.math3.stat.StatUtils;
import org.jspecify.annotations.Nullable;

/** Finds the columns whose values explain most of a model's errors. A column whose meaning has changed is usually the first. */
final class ErrorSources {
    private static final int MOST_ROWS = 10_000;
    private static final int MOST_CLASSES = 5;
    private static final int MOST_CODES = 300;
    private static final int RANGES = 16;
    private static final int NAMED = 3;

    private ErrorSources() {}

    static List<String> of(Predictions label, Sample sample, List<String> labels) {
        Sample rows = new Sample(
                sample.layout(),
                sample.rows().stream().filter(label::covers).limit(MOST_ROWS).toList());
        List<double[]> residuals = label.groups(rows).stream()
                .limit(MOST_CLASSES)
                .map(group -> rows.rows().stream()
                        .mapToDouble(row -> label.residual(row, group))
                        .toArray())
                .toList();
        Map<String, Double> explained = new LinkedHashMap<>();
        for (Sample.Field field : rows.layout().fields()) {
            if (!labels.contains(field.name())) {
                List<@Nullable Object> bins = bins(rows.column(field.name()));
                explained.put(
                        field.name(),
                        residuals.stream()
                                .mapToDouble(own -> explained(own, bins))
                                .sum());
            }
        }
        double most =
                explained.values().stream().mapToDouble(each -> each).max().orElse(0);
        return explained.entrySet().stream()
                .filter(column -> column.getValue() > most / 2)
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(NAMED)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Replaces numbers that are too many to be codes by ranges of equally many rows. */
    private static List<@Nullable Object> bins(List<@Nullable Object> values) {
        double[] sorted = values.stream()
                .filter(Double.class::isInstance)
                .mapToDouble(Double.class::cast)
                .sorted()
                .toArray();
        if (DoubleStream.of(sorted).distinct().count() <= Math.min(MOST_CODES, values.size() / Sample.FREQUENT)) {
            return values;
        }
        List<@Nullable Object> bins = new ArrayList<>();
        values.forEach(value -> bins.add(
                value instanceof Double number
                        ? (Object) (RANGES * Arrays.binarySearch(sorted, number) / sorted.length)
                        : null));
        return bins;
    }

    /** Returns the sum of squares between the bins, less what chance gives so many bins. */
    private static double explained(double[] residuals, List<@Nullable Object> bins) {
        Map<@Nullable Object, Moments> groups = new LinkedHashMap<>();
        for (int row = 0; row < residuals.length; row++) {
            groups.merge(bins.get(row), new Moments(1, residuals[row], 0), Moments::plus);
        }
        double within = groups.values().stream()
                .mapToDouble(group -> group.count() * group.deviation() * group.deviation())
                .sum();
        double total = residuals.length * StatUtils.populationVariance(residuals);
        return 2 * groups.size() > residuals.length
                ? 0
                : total - within * (residuals.length - 1) / (residuals.length - groups.size());
    }
}
