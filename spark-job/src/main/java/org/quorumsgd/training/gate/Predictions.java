package org.quorumsgd.training.gate;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.training.delivery.PredictedRow;
import org.quorumsgd.training.gate.Sample.Example;

/**
 * What one model predicts for one label of the sampled rows.
 *
 * @param label its index in the task
 * @param model {@link Example#tonight} or {@link Example#last}
 */
record Predictions(Task task, int label, Function<Example, double[]> model) {
    /** With many classes, a rarer one gets no group in a {@link Fit}. */
    private static final int MOST_GROUPS = 50;

    /** Returns those of each label. */
    static List<Predictions> of(Task task, Function<Example, double[]> model) {
        return IntStream.range(0, task.labels().size())
                .mapToObj(label -> new Predictions(task, label, model))
                .toList();
    }

    String name() {
        return task.labels().get(label).name();
    }

    /** Returns some rows with these predictions and those of the last good model. */
    List<PredictedRow> besideLast(Sample sample) {
        return sample.rows().stream()
                .map(row -> new PredictedRow(
                        row.weight(), target(row), outputs(row), PredictedRow.ofLabel(task, label, row.last())))
                .toList();
    }

    /** Returns whether the model knows a row's label and has a prediction for it. */
    boolean covers(Example row) {
        return model.apply(row).length > 0 && Double.isFinite(target(row)) && Double.isFinite(error(row));
    }

    double target(Example row) {
        return row.targets()[label];
    }

    /** Returns the probabilities of the classes, the quantiles, or one number. */
    double[] outputs(Example row) {
        return PredictedRow.ofLabel(task, label, model.apply(row));
    }

    /** Returns the predicted number, or the probability of a group's class. */
    double predicted(Example row, int group) {
        return outputs(row)[task instanceof Regression regression ? regression.centralOutput() : group];
    }

    /** Returns the label minus {@link #predicted}. */
    double residual(Example row, int group) {
        return (task instanceof Regression ? target(row) : target(row) == group ? 1 : 0) - predicted(row, group);
    }

    private double error(Example row) {
        return task instanceof Regression
                ? Math.abs(residual(row, 0))
                : PredictedRow.loss(task, outputs(row), target(row));
    }

    /** Returns the label's spread in the unit of a fit's error: its mean distance from the median, or the entropy of the classes. */
    double spread(Sample sample) {
        double[] targets = targets(sample.where(this::covers));
        if (task instanceof Regression) {
            double median = StatUtils.percentile(targets, 50);
            return Moments.of(DoubleStream.of(targets).map(target -> Math.abs(target - median)))
                    .mean();
        }
        return counts(targets).values().stream()
                .mapToDouble(count -> (double) count / targets.length)
                .map(share -> -share * StrictMath.log(share))
                .sum();
    }

    /** Returns the indices of the most frequent classes, or 0 for a number. */
    List<Integer> groups(Sample sample) {
        return task instanceof Regression
                ? List.of(0)
                : counts(targets(sample.where(this::covers))).entrySet().stream()
                        .sorted(Map.Entry.<Integer, Long>comparingByValue().reversed())
                        .limit(MOST_GROUPS)
                        .map(Map.Entry::getKey)
                        .toList();
    }

    Fit fit(Sample sample) {
        Sample covered = sample.where(this::covers);
        double median = StatUtils.percentile(targets(covered), 50);
        Map<String, Fit.Separation> groups = new TreeMap<>();
        for (int group : groups(covered)) {
            Predicate<Example> isInside =
                    row -> task instanceof Regression ? target(row) > median : target(row) == group;
            Function<Predicate<Example>, Moments> among =
                    rows -> Moments.of(covered.rows().stream().filter(rows).mapToDouble(row -> predicted(row, group)));
            groups.put(
                    task instanceof Regression ? Fit.HIGH : task.classes().get(group),
                    new Fit.Separation(among.apply(isInside), among.apply(isInside.negate())));
        }
        return new Fit(Moments.of(covered.rows().stream().mapToDouble(this::error)), groups);
    }

    private double[] targets(Sample sample) {
        return sample.rows().stream().mapToDouble(this::target).toArray();
    }

    private static Map<Integer, Long> counts(double[] classes) {
        Map<Integer, Long> counts = new TreeMap<>();
        DoubleStream.of(classes).forEach(index -> counts.merge((int) index, 1L, Long::sum));
        return counts;
    }
}
