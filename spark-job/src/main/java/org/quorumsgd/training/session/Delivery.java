package org.quorumsgd.training.session;

import java.util.Optional;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.model.evaluation.FinalEvaluation;
import org.quorumsgd.model.task.Task;

/**
 * A trained model's task after calibration on the validation rows, and its evaluations under that task.
 *
 * @param task empty if the problem has no labelled examples
 */
record Delivery(Optional<Task> task, EvaluationSums validation, EvaluationSums test) {
    /** Calibrates quantiles and chooses the decision threshold, if the task has either and there are validation rows. Given shifts take precedence. */
    Delivery calibrated(Configuration configuration, Agents agents, Model model, RunWarnings warnings) {
        return task.flatMap(trained -> trained.calibrated(
                        configuration, new ValidationRows(agents, model, validation, test, warnings)))
                .map(fitted -> new Delivery(
                        Optional.of(fitted),
                        FinalEvaluation.under(fitted, agents, model, Split.VALIDATION),
                        FinalEvaluation.under(fitted, agents, model, Split.TEST)))
                .orElse(this);
    }
}
