package org.quorumsgd.predict;

import java.util.Map;
import org.quorumsgd.config.InvalidInputException;

/**
 * What a {@link TableModel} predicts for one row. Classes are named as {@code score} writes them.
 *
 * @param label the predicted class; for regression, the name of the first column of predictions
 * @param values the probability of each class; for regression, columns such as {@code prediction} and {@code prediction_q90}, which are NaN if the
 *     row has no offset
 */
public record Prediction(String label, Map<String, Double> values) {
    /** Returns the predicted number, or the probability of the predicted class. */
    public double value() {
        return value(label);
    }

    /** Returns the probability of a class, or one column of a regression. */
    public double value(String name) {
        Double value = values.get(name);
        if (value == null) {
            throw InvalidInputException.of(
                    "Invalid output: " + name + " (expected one of " + String.join(", ", values.keySet()) + ")");
        }
        return value;
    }
}
