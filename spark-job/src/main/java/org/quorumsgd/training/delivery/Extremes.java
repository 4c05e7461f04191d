package org.quorumsgd.training.delivery;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.math3.stat.StatUtils;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;

/**
 * The limits beyond which a label or a weight is extreme. A few such rows would outweigh all others, and so vouch for a model that they have ruined.
 * The limits hold while less than a tenth of the rows are spoilt, or less than half by gross values.
 *
 * @param ofClasses the largest weight in each class, which for a rare one may be high enough to balance it
 */
record Extremes(double median, double reach, double largestWeight, Map<Double, Double> ofClasses) {
    /** A value is extreme if it is so many times as far out as nine tenths of the others. */
    private static final double FACTOR = 10;

    /** Or so many times as far as half of them. */
    private static final double GROSS_FACTOR = 1000;

    private static final int FEWEST_ROWS_OF_A_CLASS = 3;

    static Extremes of(Task task, List<PredictedRow> rows) {
        double[] targets = rows.stream().mapToDouble(PredictedRow::target).toArray();
        double median = StatUtils.percentile(targets, 50);
        // Most labels may be equal, as claims of 0 are.
        double[] distances = Arrays.stream(targets)
                .map(target -> Math.abs(target - median))
                .filter(distance -> distance > 0)
                .sorted()
                .toArray();
        double usual = usualWeight(rows);
        return new Extremes(
                median,
                task instanceof Regression && distances.length > 0
                        ? Math.min(
                                FACTOR * upperDecile(distances), GROSS_FACTOR * distances[(distances.length - 1) / 2])
                        : Double.POSITIVE_INFINITY,
                usual,
                task instanceof Regression
                        ? Map.of()
                        : rows.stream().collect(Collectors.groupingBy(PredictedRow::target)).entrySet().stream()
                                .filter(ofClass -> ofClass.getValue().size() >= FEWEST_ROWS_OF_A_CLASS)
                                .collect(Collectors.toMap(
                                        Map.Entry::getKey,
                                        ofClass -> Math.min(
                                                usualWeight(ofClass.getValue()),
                                                usual
                                                        * rows.size()
                                                        / ofClass.getValue().size()))));
    }

    private static double usualWeight(List<PredictedRow> rows) {
        return upperDecile(rows.stream().mapToDouble(PredictedRow::weight).toArray());
    }

    /** It is one of the values, because an interpolated one could be pulled up by the next. */
    private static double upperDecile(double[] values) {
        Arrays.sort(values);
        return values[(values.length - 1) * 9 / 10];
    }

    boolean has(PredictedRow row) {
        return Math.abs(row.target() - median) > reach;
    }

    boolean hasExtremeWeight(PredictedRow row) {
        return row.weight() > FACTOR * weight(row);
    }

    /** Limits it to what nine tenths of the rows have, or of those in its class. */
    double weight(PredictedRow row) {
        return Math.min(row.weight(), ofClasses.getOrDefault(row.target(), largestWeight));
    }
}
