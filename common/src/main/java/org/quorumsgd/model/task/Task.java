package org.quorumsgd.model.task;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.MetricSums;
import org.quorumsgd.agent.Scores;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Setting;
import org.quorumsgd.model.metric.Metric;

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

    /** Returns a label as the number that training scales, or NaN if it is unreadable. */
    double read(RawLabels row, int label);

    /** Describes a label that {@link #read} cannot read, to follow "a value that". */
    String unreadable();

    /** Returns the factor of a row's weight in the loss, given its first target. */
    double weightOf(double target);

    /** Returns the task with another scaling of each label. Classes have none. */
    Task rescaled(IntFunction<Label> scaling);

    /** Returns the names of the columns that hold predicted labels. */
    List<String> predictionColumns();

    /** Returns the quantile that each output of a label predicts. A point prediction counts as the median. */
    List<Double> levels();

    /** Returns a key for each output, by which a warm start matches it: its class, or what the function makes of its label and level. */
    List<String> outputKeys(BiFunction<String, Double, String> ofNumber);

    /** Returns whether targets and outputs leave out the row's offset. */
    boolean subtractsOffset();

    /** Returns the positive class if it was named or chosen; a later training keeps it. */
    Optional<String> chosenClass();

    /** Returns the setting that gives this threshold or calibration to a training that has no validation rows to fit it. */
    Optional<Setting> calibrationSetting();

    /** Returns the task with its threshold or its quantiles fitted, or nothing if there is nothing to fit. Given shifts take precedence. */
    Optional<Task> calibrated(Configuration configuration, Calibrator rows);

    /** Returns the task as it was before {@link #calibrated}. */
    Task uncalibrated(Configuration configuration);

    /** Adds the fields of {@code preparation.json} that only this kind of task has. */
    void write(ObjectNode root);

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
