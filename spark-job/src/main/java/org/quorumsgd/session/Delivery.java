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
    Delivery calibrated(Configuration configuration, Agents agents, Model model, RunWarnings warnings) {
        return task.flatMap(trained -> calibrated(trained, configuration, agents, model, warnings))
                .map(fitted -> new Delivery(
                        Optional.of(fitted),
                        FinalEvaluation.under(fitted, agents, model, Split.VALIDATION),
                        FinalEvaluation.under(fitted, agents, model, Split.TEST)))
                .orElse(this);
    }

    private Optional<Task> calibrated(
            Task trained, Configuration configuration, Agents agents, Model model, RunWarnings warnings) {
        List<Double> shifts = configuration.value(Keys.SELECTION_QUANTILE_SHIFTS);
        if (trained instanceof Regression regression && !shifts.isEmpty()) {
            return Optional.of(regression.withUnscaledShifts(shifts));
        }
        if (trained instanceof Regression regression) {
            return regression.ofLabel().quantiles().isEmpty()
                    ? Optional.empty()
                    : withQuantiles(regression, configuration, agents, model, warnings);
        }
        return configuration.value(Keys.SELECTION_THRESHOLD_METRIC).map(metric -> {
            Classification fitted = Calibration.ofThreshold((Classification) trained, validation, metric);
            if (fitted.threshold() == null) {
                warnings.add(
                        Keys.SELECTION_THRESHOLD_METRIC.name()
                                + " could not choose a threshold, because the validation rows lack one of the classes; the more probable class is predicted");
            }
            return fitted;
        });
    }

    private Optional<Task> withQuantiles(
            Regression trained, Configuration configuration, Agents agents, Model model, RunWarnings warnings) {
        if (validation.count() == 0) {
            warnings.addUnlessNested("The quantiles are not calibrated, because there are no validation rows");
            return Optional.empty();
        }
        Calibration.Quantiles calibrated = Calibration.ofQuantiles(trained, agents, model, configuration.behaviour());
        calibrated.warning().ifPresent(warnings::add);
        if (test.count() == 0 && trained.ofLabel().quantiles().size() > 1) {
            warnings.addUnlessNested(
                    "The reported coverage is that of the validation rows, which calibrated the quantiles; only test rows ("
                            + Keys.DATA_TEST_FRACTION.name() + ") measure it on new data");
        }
        return Optional.of(calibrated.task());
    }
}
