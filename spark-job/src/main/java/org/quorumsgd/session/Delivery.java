package org.quorumsgd.session;

import java.util.List;
import java.util.Optional;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.evaluation.Calibration;
import org.quorumsgd.evaluation.FinalEvaluation;
import org.quorumsgd.task.Classification;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/**
 * A trained model's task after calibration on the validation rows, and its evaluations under that task.
 *
 * @param task empty if the problem has no labelled examples
 */
record Delivery(Optional<Task> task, EvaluationSums validation, EvaluationSums test) {
    /** Calibrates quantiles and chooses the decision threshold, if the task has either and there are validation rows. Given shifts take precedence. */
    Delivery calibrated(Configuration configuration, Agents agents, Model model) {
        return task.flatMap(trained -> calibrated(trained, configuration, agents, model))
                .map(fitted -> new Delivery(
                        Optional.of(fitted),
                        FinalEvaluation.under(fitted, agents, model, Split.VALIDATION),
                        FinalEvaluation.under(fitted, agents, model, Split.TEST)))
                .orElse(this);
    }

    private Optional<Task> calibrated(Task trained, Configuration configuration, Agents agents, Model model) {
        List<Double> shifts = configuration.value(Keys.SELECTION_QUANTILE_SHIFTS);
        if (trained instanceof Regression regression && !shifts.isEmpty()) {
            return Optional.of(regression.withUnscaledShifts(shifts));
        }
        if (validation.count() == 0) {
            return Optional.empty();
        }
        if (trained instanceof Regression regression) {
            return regression.ofLabel().quantiles().isEmpty()
                    ? Optional.empty()
                    : Optional.of(Calibration.ofQuantiles(regression, agents, model, configuration.behaviour()).task());
        }
        return configuration
                .value(Keys.SELECTION_THRESHOLD_METRIC)
                .map(metric -> Calibration.ofThreshold((Classification) trained, validation, metric));
    }
}
