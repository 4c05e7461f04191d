package org.quorumsgd.gate;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;
import org.apache.commons.math3.stat.ranking.NaturalRanking;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.metric.Metric;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/** A sample of rows with one of their labels, and what tonight's model and the last good one predict for it. */
record LabelRows(String name, Task task, List<Example> rows) {
    /** Fewer rows prove nothing. */
    static final int FEWEST = 20;

    /**
     * @param time NaN unless the table is split by time
     * @param heldOut whether tonight's model was not trained on it
     * @param label a number, or the index of a class
     * @param tonight the probabilities of the classes, the quantiles, or one number
     * @param last the same of the last good model; empty if that cannot predict it
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    record Example(double time, boolean heldOut, double weight, double label, double[] tonight, double[] last) {}

    LabelRows where(Predicate<Example> condition) {
        return with(rows.stream().filter(condition).toList());
    }

    LabelRows with(List<Example> others) {
        return new LabelRows(name, task, others);
    }

    int size() {
        return rows.size();
    }

    /** Returns the most frequent class, or an empty text for regression. */
    String majority() {
        return task instanceof Regression
                ? ""
                : task.classes().get(mode().getKey().intValue());
    }

    /** Returns the share of the rows that have the most frequent label. */
    double modeShare() {
        return (double) mode().getValue() / size();
    }

    private Map.Entry<Double, Long> mode() {
        Map<Double, Long> counts = new TreeMap<>();
        rows.forEach(row -> counts.merge(row.label, 1L, Long::sum));
        return Collections.max(counts.entrySet(), Map.Entry.comparingByValue());
    }

    /** Returns the share of a class or, for regression, the size of the label. */
    Level level(String ofClass) {
        int index = task.classes().indexOf(ofClass);
        return Level.of(values(row -> task instanceof Regression ? Math.abs(row.label) : row.label == index ? 1 : 0));
    }

    /** Returns Spearman's correlation for regression, and Pearson's pooled over the classes otherwise. It is 0 if either side is constant. */
    Skill skill(Function<Example, double[]> model) {
        double[] sums = new double[3];
        if (task instanceof Regression regression && size() > 0) {
            int central = regression.centralOutput();
            NaturalRanking ranking = new NaturalRanking();
            addProducts(
                    sums, ranking.rank(values(Example::label)), ranking.rank(values(row -> model.apply(row)[central])));
        }
        IntStream.range(0, task.classes().size())
                .forEach(index -> addProducts(
                        sums, values(row -> row.label == index ? 1 : 0), values(row -> model.apply(row)[index])));
        return new Skill(size(), correlation(sums));
    }

    /** Returns the correlation for one class, which is 0 if the class is gone. */
    double correlation(Function<Example, double[]> model, String ofClass) {
        int index = task.classes().indexOf(ofClass);
        double[] sums = new double[3];
        if (index >= 0) {
            addProducts(sums, values(row -> row.label == index ? 1 : 0), values(row -> model.apply(row)[index]));
        }
        return correlation(sums);
    }

    private static double correlation(double[] sums) {
        return sums[1] * sums[2] > 0 ? sums[0] / Math.sqrt(sums[1] * sums[2]) : 0;
    }

    private static void addProducts(double[] sums, double[] x, double[] y) {
        double meanX = StatUtils.mean(x);
        double meanY = StatUtils.mean(y);
        for (int i = 0; i < x.length; i++) {
            sums[0] += (x[i] - meanX) * (y[i] - meanY);
            sums[1] += (x[i] - meanX) * (x[i] - meanX);
            sums[2] += (y[i] - meanY) * (y[i] - meanY);
        }
    }

    /** Returns each row's loss in the label's unit, scaled so that their plain mean is the weighted one. */
    double[] losses(Function<Example, double[]> model) {
        double meanWeight = StatUtils.mean(values(Example::weight));
        return values(row -> row.weight / meanWeight * loss(model.apply(row), row.label));
    }

    private double loss(double[] predicted, double label) {
        if (task instanceof Regression regression) {
            return task.criterion().equals(Metric.MAE)
                    ? Math.abs(predicted[0] - label)
                    : regression.ofLabel().deviance(predicted, label);
        }
        return -StrictMath.log(Math.max(predicted[(int) label], EvaluationSums.SMALLEST_PROBABILITY));
    }

    double[] values(ToDoubleFunction<Example> value) {
        return rows.stream().mapToDouble(value).toArray();
    }
}
