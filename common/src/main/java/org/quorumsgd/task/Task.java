package org.quorumsgd.task;

import java.io.Serializable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Scores;
import org.quorumsgd.metric.Metric;
import org.quorumsgd.metric.MetricSums;

/**
 * What a model predicts and how it is evaluated. Training, reports, {@code score}, {@code transform} and the ONNX model all follow it.
 *
 * <p><em>Outputs</em> are what a network or an ensemble gives for a batch, example after example, with any offset added that the task does not subtract: the probabilities of
 * classes, or numbers before the {@link Link}.
 */
public sealed interface Task extends Serializable permits Classification, Regression {
    /** Returns the task of examples that have no columns, such as images. The classes have no effect unless the loss is cross-entropy. */
    static Task of(NetworkLoss loss, List<String> classes) {
        return loss instanceof CrossEntropy
                ? Classification.of("label", classes)
                : Regression.of(loss, List.of(new Label("label", 0, 1)));
    }

    /** Returns the loss of a whole example. */
    NetworkLoss loss();

    /** Returns the label columns, in the order of the network's outputs. */
    List<Label> labels();

    /** Returns the names of the classes, or none for regression. */
    List<String> classes();

    /** Returns the column whose values weight the rows in evaluations, or an empty text. */
    String weightColumn();

    /** Returns whether evaluations weight the rows, by a column or by their classes. */
    boolean isWeighted();

    /** Returns the name of the metric in which the model has to beat a constant prediction. It is the one closest to the loss. */
    String criterion();

    /** Returns the names of the values that contributions explain: classes, or columns of predictions. */
    List<String> explainedNames();

    /** Returns those values for one example, whose base is that of an offset which the task subtracts. */
    double[] explained(float[] outputs, double base);

    /** Returns the probability of each class, or the value of each column of predictions, for one example. */
    Map<String, Double> values(float[] outputs, double base);

    /** Returns the name among the {@link #values} that is one example's prediction. */
    String predicted(float[] outputs);

    /** Returns for each output 1 if a higher prediction raises it, and -1 if it lowers it. There are none if predictions have no order. */
    int[] directions();

    MetricSums emptySums();

    /** Adds a batch to the sums, and returns its weighted loss and its number of wrong classes, which is minus its size for regression. */
    EvaluationSums add(MetricSums sums, float[] outputs, Targets targets);

    /** Returns the metrics in the unit of the labels, in an order that only depends on the task. */
    List<Metric> unorderedMetrics(MetricSums sums);

    /** Returns the same with the {@link #criterion} first. */
    default List<Metric> metrics(MetricSums sums) {
        return unorderedMetrics(sums).stream()
                .sorted(Comparator.comparing(metric -> !metric.name().equals(criterion())))
                .toList();
    }

    /** Returns the metrics of an evaluation under this task. */
    default List<Metric> metrics(EvaluationSums evaluation) {
        return metrics(evaluation.scores().sums().orElseGet(this::emptySums));
    }

    /** Begins an evaluation. */
    default Evaluator evaluator() {
        return new Evaluator(this);
    }

    /** Evaluates batch after batch. It belongs to one thread. */
    final class Evaluator {
        private final Task task;
        private final MetricSums sums;
        private EvaluationSums total = EvaluationSums.ZERO;
        private double weight;

        private Evaluator(Task task) {
            this.task = task;
            this.sums = task.emptySums();
        }

        public void add(float[] outputs, Targets targets) {
            EvaluationSums batch = task.add(sums, outputs, targets);
            total = total.plus(batch);
            for (int example = 0; example < batch.count(); example++) {
                weight += targets.weight(example);
            }
        }

        /** Returns the evaluation of all batches. None may be added afterwards. */
        public EvaluationSums result() {
            return total.count() == 0
                    ? total
                    : new EvaluationSums(total.lossSum(), total.errors(), total.count(), Scores.of(sums, weight));
        }
    }
}
