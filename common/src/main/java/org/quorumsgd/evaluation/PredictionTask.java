package org.quorumsgd.evaluation;

import java.util.Comparator;
import java.util.List;
import org.quorumsgd.run.EvaluationReport;

/**
 * What a model predicts.
 *
 * @param classes the names of the classes; empty for regression
 * @param mean what is added to a scaled target or prediction to give the label
 * @param scale what it is multiplied by before that
 * @param criterion the metric in which the model has to beat a constant prediction, which is the one closest to its training loss
 */
public record PredictionTask(List<String> classes, double mean, double scale, String criterion) {
    public static final String LOG_LOSS = "log loss";
    public static final String BALANCED_ACCURACY = "balanced accuracy";
    public static final String RMSE = "RMSE";
    public static final String MAE = "MAE";

    /** Describes a classifier. Class weights distort its probabilities on purpose, so the log loss says little about a weighted one. */
    public static PredictionTask classification(List<String> classes, boolean weighted) {
        return new PredictionTask(List.copyOf(classes), 0, 1, weighted ? BALANCED_ACCURACY : LOG_LOSS);
    }

    /** Describes a regressor; a robust one is trained to give little weight to large errors. */
    public static PredictionTask regression(double mean, double scale, boolean robust) {
        return new PredictionTask(List.of(), mean, scale, robust ? MAE : RMSE);
    }

    boolean isClassification() {
        return !classes.isEmpty();
    }

    /** Returns the metrics with the criterion first. */
    List<EvaluationReport.Metric> ordered(List<EvaluationReport.Metric> metrics) {
        return metrics.stream()
                .sorted(Comparator.comparing(metric -> !metric.name().equals(criterion)))
                .toList();
    }
}
