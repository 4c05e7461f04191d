package org.quorumsgd.model.task;

import java.util.Optional;
import org.quorumsgd.config.ThresholdMetric;

/** What a {@link Task} can have fitted to a trained model's predictions for the validation rows. */
public interface Calibrator {
    /** Returns the task with the best threshold, or as it is if the rows determine none. */
    Task threshold(Classification task, ThresholdMetric metric);

    /** Returns the task with shifted quantiles, or nothing if there are no rows. */
    Optional<Task> quantiles(Regression task);
}
