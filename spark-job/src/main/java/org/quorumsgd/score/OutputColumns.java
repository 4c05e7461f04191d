package org.quorumsgd.score;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.model.TrainedModel;

/** Computes the columns that scoring adds to a row. */
@FunctionalInterface
public interface OutputColumns extends Serializable {
    /**
     * Writes the columns' values in Spark SQL's internal form: {@code UTF8String} for text, {@code ArrayData} for an array.
     *
     * @param outputs of the network for this row; the array is used again for the next row
     * @param values one place for each column
     */
    void write(TrainedModel model, float[] outputs, @Nullable Object[] values);

    /** The prediction of a regression model, in the label's unit. */
    static OutputColumns regression() {
        return (model, outputs, values) -> values[0] = model.prediction(outputs[0]);
    }
}
