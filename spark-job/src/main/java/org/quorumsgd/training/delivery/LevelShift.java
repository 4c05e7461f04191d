package org.quorumsgd.training.delivery;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.report.Digits;

/**
 * How far the mean prediction of one model is from that of another on the same rows. It needs no weights.
 *
 * @param cost the share by which the shift would raise the squared error or log loss if the reference were right
 * @param from the reference's mean prediction, of the class that has gained most if there are classes
 */
public record LevelShift(double cost, double from, double to) {

    /** Of the variance of the predictions. A nearly perfect fit is not judged by less. */
    private static final double SMALLEST_ERROR = 0.02;

    /** @param logLoss that of a good classifier; it counts as at most the entropy of its classes */
    public static Optional<LevelShift> of(Task task, List<PredictedRow> all, double logLoss) {
        List<PredictedRow> rows = all.stream().filter(row -> row.isKnown(task)).toList();
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        double[] before = mean(rows, PredictedRow::reference);
        double[] after = mean(rows, PredictedRow::candidate);
        if (task instanceof Regression regression) {
            int at = regression.centralOutput();
            Extremes extremes = Extremes.of(task, rows);
            double[] squares =
                    mean(rows.stream().filter(row -> !extremes.has(row)).toList(), row -> new double[] {
                        square(row.reference()[at] - row.target()), square(row.reference()[at] - before[at])
                    });
            double error = Math.max(squares[0], SMALLEST_ERROR * squares[1]);
            return Optional.of(new LevelShift(square(after[at] - before[at]) / error, before[at], after[at]));
        }
        double entropy = crossEntropy(task, before, before);
        return known(before)
                .boxed()
                .max(Comparator.comparingDouble(index -> after[index] - before[index]))
                .map(gainer -> new LevelShift(
                        (crossEntropy(task, before, after) - entropy) / Math.min(logLoss, entropy),
                        before[gainer],
                        after[gainer]));
    }

    /** @param weight the column of the weights, or an empty text */
    public String text(String label, String weight) {
        return PlainLine.of("for the same rows, the mean prediction of " + label + " went from " + Digits.of(from, 3)
                + " to " + Digits.of(to, 3) + ", as it does if the weights" + (weight.isEmpty() ? "" : " in " + weight)
                + " have changed");
    }

    private static double square(double x) {
        return x * x;
    }

    /** The reference has no probability for a class that is new. */
    private static IntStream known(double[] reference) {
        return IntStream.range(0, reference.length).filter(index -> Double.isFinite(reference[index]));
    }

    private static double crossEntropy(Task task, double[] truth, double[] predicted) {
        return known(truth)
                .mapToDouble(index -> truth[index] * PredictedRow.loss(task, predicted, index))
                .sum();
    }

    private static double[] mean(List<PredictedRow> rows, Function<PredictedRow, double[]> model) {
        return IntStream.range(0, model.apply(rows.get(0)).length)
                .mapToDouble(output -> rows.stream()
                        .mapToDouble(row -> model.apply(row)[output])
                        .average()
                        .orElseThrow())
                .toArray();
    }
}
