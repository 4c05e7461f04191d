package org.quorumsgd.score;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.model.task.Regression;

/** Computes the columns that scoring adds to a row. */
@FunctionalInterface
public interface OutputColumns extends Serializable {
    /**
     * Writes the columns' values in Spark SQL's internal form: {@code UTF8String} for text, {@code ArrayData} for an array.
     *
     * @param outputs of the network for this row; the array is used again for the next row
     * @param base that of the row's {@link org.quorumsgd.model.features.ExactOffset}, or 0
     * @param values one place for each column
     */
    void write(TrainedModel model, float[] record, float[] outputs, double base, @Nullable Object[] values);

    /** Writes the columns of {@link Regression#outputs} in the labels' units. They are null for a row whose offset is missing. */
    static OutputColumns regression(Regression task) {
        int[] shown =
                task.outputs().stream().mapToInt(Regression.Output::output).toArray();
        return (model, record, outputs, base, values) -> {
            double[] predictions = task.predict(outputs, base);
            for (int column = 0; column < shown.length; column++) {
                double prediction = predictions[shown[column]];
                values[column] = Double.isNaN(prediction) ? null : (Double) prediction;
            }
        };
    }
}
