package org.quorumsgd.report;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.SelectionMetric;
import org.quorumsgd.run.Column;

/**
 * The figure by which configurations are ranked.
 *
 * @param key its name among a run's values, such as {@code validation_roc_auc}
 * @param name as people read it
 */
public record RankingMetric(String key, String name, boolean higherIsBetter) {
    /** The mean loss of the quorum variables at the end, at the best of a run's gains. */
    static final RankingMetric OF_SIMULATIONS = new RankingMetric("train_loss", "final loss", false);

    private static final String VALIDATION = "validation";

    /** Returns a column of {@code rounds.csv} that is better the lower it is. */
    static RankingMetric of(Column column) {
        return new RankingMetric(column.name(), column.name().replace('_', ' '), false);
    }

    /** Returns the metric by which a run selects its model, unless that is its loss. */
    static Optional<RankingMetric> statedIn(Map<String, ?> configuration) {
        return ConfigurationText.text(configuration, Keys.PYTHON_MAXIMIZE.name())
                .map(own -> onValidation(own, own, true))
                .or(() -> ConfigurationText.text(configuration, Keys.PYTHON_MINIMIZE.name())
                        .map(own -> onValidation(own, own, false)))
                .or(() -> ConfigurationText.text(configuration, Keys.SELECTION_METRIC.name())
                        .flatMap(label -> Stream.of(SelectionMetric.values())
                                .filter(metric -> metric != SelectionMetric.LOSS
                                        && metric.label().equals(label))
                                .findFirst())
                        .map(RankingMetric::of));
    }

    private static RankingMetric of(SelectionMetric metric) {
        String words = metric.key().replace('_', ' ');
        return switch (metric) {
            case LOSS, LOG_LOSS -> onValidation(metric.key(), words, false);
            case RMSE, MAE -> onValidation(metric.key(), metric.name(), false);
            case ACCURACY, BALANCED_ACCURACY, AVERAGE_PRECISION -> onValidation(metric.key(), words, true);
            case MACRO_F1 -> onValidation(metric.key(), "macro F1", true);
            case ROC_AUC -> onValidation(metric.key(), "ROC AUC", true);
            case R2 -> onValidation(metric.key(), "R²", true);
        };
    }

    private static RankingMetric onValidation(String key, String name, boolean higherIsBetter) {
        return new RankingMetric(VALIDATION + "_" + key, VALIDATION + " " + name, higherIsBetter);
    }

    /** Returns the same metric on the test rows. */
    RankingMetric onTest() {
        return new RankingMetric(
                key.replaceFirst("^" + VALIDATION, "test"),
                name.replaceFirst("^" + VALIDATION, "test"),
                higherIsBetter);
    }

    /** Returns a number that is lower for a better value. NaN stays NaN, which sorts last. */
    double cost(double value) {
        return higherIsBetter ? -value : value;
    }
}
