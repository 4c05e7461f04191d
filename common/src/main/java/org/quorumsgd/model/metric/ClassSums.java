package org.quorumsgd.model.metric;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.quorumsgd.agent.MetricSums;

/** The sums behind the metrics of a classifier. They are scikit-learn's with {@code sample_weight}. */
public final class ClassSums implements MetricSums {
    private static final long serialVersionUID = 1L;

    /** The weight of the rows that have each class, that are predicted to have it, and both. */
    private final double[] actual;

    private final double[] predicted;
    private final double[] right;

    /** Of the positive one of two classes; it stays empty with more. */
    private final Ranking ranking = new Ranking();

    private final int positive;
    private double logLoss;

    /** Makes sums whose positive class is the second. */
    public ClassSums(int classes) {
        this(classes, 1);
    }

    /** @param positive the index of the positive one of two classes */
    public ClassSums(int classes, int positive) {
        this.positive = positive;
        actual = new double[classes];
        predicted = new double[classes];
        right = new double[classes];
    }

    /**
     * Adds a row.
     *
     * @param prediction the predicted class, or -1 if there is none
     * @param probability the probability of the positive class
     * @param loss -ln of the probability of the row's class
     */
    public void add(int label, int prediction, float probability, double loss, double weight) {
        actual[label] += weight;
        if (prediction >= 0) {
            predicted[prediction] += weight;
        }
        right[label] += prediction == label ? weight : 0;
        logLoss += weight * loss;
        if (actual.length == 2) {
            ranking.add(probability, label == positive ? 1 : 0, weight);
        }
    }

    @Override
    public ClassSums empty() {
        return new ClassSums(actual.length, positive);
    }

    @Override
    public void add(MetricSums sums) {
        ClassSums other = (ClassSums) sums;
        Arrays.setAll(actual, c -> actual[c] + other.actual[c]);
        Arrays.setAll(predicted, c -> predicted[c] + other.predicted[c]);
        Arrays.setAll(right, c -> right[c] + other.right[c]);
        ranking.add(other.ranking);
        logLoss += other.logLoss;
    }

    public Ranking ranking() {
        return ranking;
    }

    private double weight() {
        return Arrays.stream(actual).sum();
    }

    @Override
    public double errorRate() {
        return (weight() - Arrays.stream(right).sum()) / weight();
    }

    /** Returns the metrics. Balanced accuracy is a mean over the classes that occur, and macro F1 over those that occur or are predicted. */
    public List<Metric> metrics() {
        List<Metric> metrics = new ArrayList<>(List.of(
                Metric.error(Metric.LOG_LOSS, logLoss / weight()),
                Metric.score("accuracy", Arrays.stream(right).sum() / weight()),
                Metric.score(Metric.BALANCED_ACCURACY, meanOverClasses(c -> right[c] / actual[c])),
                Metric.score("macro F1", meanOverClasses(this::f1))));
        if (actual.length == 2) {
            metrics.add(Metric.score(Metric.ROC_AUC, ranking.areaUnderCurve()));
            metrics.add(Metric.score(Metric.AVERAGE_PRECISION, ranking.averagePrecision()));
        }
        return metrics;
    }

    /** Returns the metrics of the decision for the positive class. Precision is 0 if that class is never predicted. */
    public List<Metric> decisionMetrics() {
        return List.of(
                Metric.score("precision", predicted[positive] == 0 ? 0 : right[positive] / predicted[positive]),
                Metric.score("recall", right[positive] / actual[positive]),
                Metric.score("F1", f1(positive)));
    }

    private double f1(int c) {
        return 2 * right[c] / (actual[c] + predicted[c]);
    }

    private double meanOverClasses(IntToDoubleFunction ofClass) {
        return IntStream.range(0, actual.length)
                .mapToDouble(ofClass)
                .filter(value -> !Double.isNaN(value))
                .average()
                .orElse(Double.NaN);
    }

    /** Returns each class's share of the weight. */
    public double[] frequencies() {
        double weight = weight();
        return Arrays.stream(actual).map(ofClass -> ofClass / weight).toArray();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClassSums sums
                && Arrays.deepEquals(
                        new Object[] {actual, predicted, right, ranking, logLoss},
                        new Object[] {sums.actual, sums.predicted, sums.right, sums.ranking, sums.logLoss});
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(actual);
    }
}
