package org.quorumsgd.evaluation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.EvaluationReport.CalibrationBin;
import org.quorumsgd.run.EvaluationReport.Cell;
import org.quorumsgd.run.EvaluationReport.Importance;
import org.quorumsgd.run.EvaluationReport.Metric;

/** The sums behind a classifier's report. */
final class ClassSums implements PredictionSums {
    private static final long serialVersionUID = 1L;

    /** The whole confusion matrix of 40 classes. */
    private static final int MOST_CELLS = 1_600;

    private final int classes;
    private final long[] support;

    /** Counts by actual * classes + predicted; sparse, because there may be thousands of classes. */
    private final TreeMap<Long, Long> cells = new TreeMap<>();

    /** The probability of the second of two classes, or of every class. */
    private final BinnedPredictions ranking = new BinnedPredictions(0, 1);

    /** The probability of the most probable class. */
    private final BinnedPredictions confidence = new BinnedPredictions(0, 1);

    private double lossSum;

    ClassSums(int classes) {
        this.classes = classes;
        this.support = new long[classes];
    }

    @Override
    public PredictionSums empty() {
        return new ClassSums(classes);
    }

    @Override
    public void add(Predictor.Batch batch) {
        for (int example = 0; example < batch.targets().length; example++) {
            int actual = (int) batch.targets()[example];
            float[] probabilities = Arrays.copyOfRange(batch.values(), example * classes, (example + 1) * classes);
            int predicted = EvaluationSums.mostProbable(probabilities);
            support[actual]++;
            lossSum += loss(batch, example);
            if (predicted >= 0) {
                cells.merge((long) actual * classes + predicted, 1L, Long::sum);
                confidence.add(probabilities[predicted], predicted == actual ? 1 : 0);
                for (int c = classes == 2 ? 1 : 0; c < classes; c++) {
                    ranking.add(probabilities[c], c == actual ? 1 : 0);
                }
            }
        }
    }

    @Override
    public void add(PredictionSums sums) {
        ClassSums other = (ClassSums) sums;
        Arrays.setAll(support, c -> support[c] + other.support[c]);
        other.cells.forEach((cell, count) -> cells.merge(cell, count, Long::sum));
        ranking.add(other.ranking);
        confidence.add(other.confidence);
        lossSum += other.lossSum;
    }

    @Override
    public double loss(Predictor.Batch batch, int example) {
        float probability = batch.values()[example * classes + (int) batch.targets()[example]];
        return -StrictMath.log(Math.max(probability, EvaluationSums.SMALLEST_PROBABILITY));
    }

    @Override
    public EvaluationReport report(PredictionTask task, Split split, @Nullable Importance importance) {
        List<Cell> confusion = cells.entrySet().stream()
                .map(cell ->
                        new Cell((int) (cell.getKey() / classes), (int) (cell.getKey() % classes), cell.getValue()))
                .sorted(Comparator.comparingLong(Cell::count).reversed())
                .toList();
        List<CalibrationBin> calibration = (classes == 2 ? ranking : confidence)
                .calibration().stream()
                        .map(bin -> new CalibrationBin(
                                bin.count(),
                                bin.predicted(),
                                bin.observed(),
                                Math.sqrt(bin.observed() * (1 - bin.observed()) / bin.count())))
                        .toList();
        return new EvaluationReport(
                EvaluationReport.VERSION,
                split.label(),
                Arrays.stream(support).sum(),
                task.ordered(metrics(confusion)),
                task.classes(),
                confusion.subList(0, Math.min(MOST_CELLS, confusion.size())),
                ranking.roc(),
                calibration,
                List.of(),
                importance);
    }

    /** Balanced accuracy and macro F1 are means over the classes that occur in the split. */
    private List<Metric> metrics(List<Cell> confusion) {
        long[] right = new long[classes];
        long[] predicted = new long[classes];
        for (Cell cell : confusion) {
            predicted[cell.predicted()] += cell.count();
            right[cell.actual()] += cell.actual() == cell.predicted() ? cell.count() : 0;
        }
        int[] present = IntStream.range(0, classes).filter(c -> support[c] > 0).toArray();
        double count = Arrays.stream(support).sum();
        double majority = Arrays.stream(support).max().orElse(0) / count;
        double entropy = Arrays.stream(present)
                .mapToDouble(c -> support[c] / count * StrictMath.log(count / support[c]))
                .sum();
        double recalls = Arrays.stream(present)
                .mapToDouble(c -> (double) right[c] / support[c])
                .sum();
        double f1s = Arrays.stream(present)
                .mapToDouble(c -> 2.0 * right[c] / (support[c] + predicted[c]))
                .sum();

        List<Metric> metrics = new ArrayList<>();
        metrics.add(new Metric(PredictionTask.LOG_LOSS, lossSum / count, entropy, false));
        metrics.add(new Metric("accuracy", Arrays.stream(right).sum() / count, majority, true));
        metrics.add(new Metric(PredictionTask.BALANCED_ACCURACY, recalls / present.length, 1.0 / present.length, true));
        metrics.add(new Metric("macro F1", f1s / present.length, 2 * majority / (1 + majority) / present.length, true));
        if (classes == 2 && present.length == 2) {
            metrics.add(new Metric("ROC AUC", ranking.areaUnderCurve(), 0.5, true));
            metrics.add(new Metric("average precision", ranking.averagePrecision(), support[1] / count, true));
        }
        return metrics;
    }
}
