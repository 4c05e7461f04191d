package org.quorumsgd.model.metric;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The value of a metric, which is NaN where the rows do not define it.
 *
 * @param name as people read it
 */
public record Metric(String name, double value, boolean higherIsBetter) {
    public static final String LOG_LOSS = "log loss";
    public static final String BALANCED_ACCURACY = "balanced accuracy";
    public static final String ROC_AUC = "ROC AUC";
    public static final String AVERAGE_PRECISION = "average precision";
    public static final String RMSE = "RMSE";
    public static final String MAE = "MAE";

    /** The key that {@code roc_auc} had first. Files have both. */
    public static final String FORMER_AUC_KEY = "auc";

    /** Returns a metric that is better the lower it is. */
    public static Metric error(String name, double value) {
        return new Metric(name, value, false);
    }

    /** Returns a metric that is better the higher it is. */
    public static Metric score(String name, double value) {
        return new Metric(name, value, true);
    }

    /** Returns the name in JSON files and in Python, such as {@code roc_auc}. */
    public String key() {
        return name.replace('²', '2')
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_]+", "_")
                .replaceAll("^_+|_+$", "");
    }

    /** Returns the finite values by their keys. */
    public static Map<String, Double> byKey(List<Metric> metrics) {
        Map<String, Double> values = new LinkedHashMap<>();
        for (Metric metric : metrics) {
            values.put(metric.key(), metric.value);
            if (metric.name.equals(ROC_AUC)) {
                values.put(FORMER_AUC_KEY, metric.value);
            }
        }
        values.values().removeIf(value -> !Double.isFinite(value));
        return values;
    }
}
