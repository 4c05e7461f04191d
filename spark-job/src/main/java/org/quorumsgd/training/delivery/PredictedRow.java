package org.quorumsgd.training.delivery;

import java.util.Arrays;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;

/**
 * One label of a row, with what two models predict for it: the probabilities of the classes, the quantiles, or one number.
 *
 * @param target the number, or the index of the class
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
public record PredictedRow(double weight, double target, double[] candidate, double[] reference) {

    /** Returns the part of a model's outputs that belongs to one of its labels. */
    public static double[] ofLabel(Task task, int label, double[] outputs) {
        int each = outputs.length / task.labels().size();
        return each == outputs.length ? outputs : Arrays.copyOfRange(outputs, label * each, (label + 1) * each);
    }

    /** Returns the loss that the model was trained for, in the label's unit. */
    public static double loss(Task task, double[] outputs, double target) {
        if (task instanceof Regression regression) {
            return task.criterion().equals(Metric.MAE)
                    ? Math.abs(outputs[0] - target)
                    : regression.ofLabel().deviance(outputs, target);
        }
        return -StrictMath.log(Math.max(outputs[(int) target], EvaluationSums.SMALLEST_PROBABILITY));
    }

    /** Returns whether the reference can be judged on it. If the candidate cannot, that counts against it. */
    boolean isKnown(Task task) {
        return candidate.length > 0
                && reference.length > 0
                && Double.isFinite(target)
                && Double.isFinite(loss(task, reference, target));
    }
}
