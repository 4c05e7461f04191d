package org.quorumsgd.delivery;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/**
 * How far the mean prediction of one model is from that of another on the same rows. It needs neither labels nor weights.
 *
 * @param cost the share by which the shift would raise the loss if the reference were right
 * @param from the reference's mean prediction, of the class that has gained most if there are classes
 */
public record LevelShift(double cost, double from, double to) {

    /** @param loss that of a good model, for a regression; a classifier's is at most the entropy of its classes */
    public static Optional<LevelShift> of(Task task, List<PredictedRow> all, double loss) {
        List<PredictedRow> rows = all.stream().filter(row -> row.isKnown(task)).toList();
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        double[] before = mean(rows, PredictedRow::reference);
        double[] after = mean(rows, PredictedRow::candidate);
        if (task instanceof Regression regression) {
            int central = regression.centralOutput();
            double rise =
                    PredictedRow.loss(task, after, before[central]) - PredictedRow.loss(task, before, before[central]);
            return Optional.of(new LevelShift(rise / loss, before[central], after[central]));
        }
        double entropy = crossEntropy(task, before, before);
        int gainer = IntStream.range(0, before.length)
                .boxed()
                .max(Comparator.comparingDouble(index -> after[index] - before[index]))
                .orElseThrow();
        return Optional.of(new LevelShift(
                (crossEntropy(task, before, after) - entropy) / Math.min(loss, entropy),
                before[gainer],
                after[gainer]));
    }

    private static double crossEntropy(Task task, double[] truth, double[] predicted) {
        return IntStream.range(0, truth.length)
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
