package org.quorumsgd.evaluation;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.run.EvaluationReport;

/** Sums over predictions, which agents compute for their own examples and the driver adds in agent order. */
interface PredictionSums extends Serializable {
    /** Returns new, empty sums of the same kind. */
    PredictionSums empty();

    void add(Predictor.Batch batch);

    /** Adds sums of the same kind. */
    void add(PredictionSums other);

    /** Returns the log loss or the squared error of one example of a batch. */
    double loss(Predictor.Batch batch, int example);

    EvaluationReport report(PredictionTask task, Split split, EvaluationReport.@Nullable Importance importance);
}
