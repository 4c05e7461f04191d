package org.quorumsgd.training.session;

import java.util.Optional;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ThresholdMetric;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.model.evaluation.Calibration;
import org.quorumsgd.model.task.Calibrator;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;

/** Calibrates a task on a run's validation rows, and warns if they do not suffice. */
record ValidationRows(Agents agents, Model model, EvaluationSums validation, EvaluationSums test, RunWarnings warnings)
        implements Calibrator {
    @Override
    public Task threshold(Classification trained, ThresholdMetric metric) {
        Classification fitted = Calibration.ofThreshold(trained, validation, metric);
        if (fitted.threshold() == null) {
            warnings.add(
                    Keys.SELECTION_THRESHOLD_METRIC.name()
                            + " could not choose a threshold, because the validation rows lack one of the classes; the more probable class is predicted");
        }
        return fitted;
    }

    @Override
    public Optional<Task> quantiles(Regression trained) {
        if (validation.count() == 0) {
            warnings.addUnlessNested("The quantiles are not calibrated, because there are no validation rows");
            return Optional.empty();
        }
        Calibration.Quantiles calibrated = Calibration.ofQuantiles(trained, agents, model);
        calibrated.warning().ifPresent(warnings::add);
        if (test.count() == 0 && trained.ofLabel().quantiles().size() > 1) {
            warnings.addUnlessNested(
                    "The reported coverage is that of the validation rows, which calibrated the quantiles; only test rows ("
                            + Keys.DATA_TEST_FRACTION.name() + ") measure it on new data");
        }
        return Optional.of(calibrated.task());
    }
}
