package org.quorumsgd.score;

import java.io.Serializable;
import org.quorumsgd.model.ModelInput;
import org.quorumsgd.model.TrainedModel;

/** What stands behind the kept values of a row. */
@FunctionalInterface
public interface OutputColumns extends Serializable {
    /** Returns the number that a model predicts as a column. It goes with every task, so it does not hold the model's parameters. */
    static OutputColumns predictions(TrainedModel model) {
        ModelInput input = model.input();
        return outputs -> new Object[] {input.prediction(outputs[0])};
    }

    /**
     * The values of the columns.
     *
     * @param outputs of the network for this row alone
     */
    Object[] of(float[] outputs);
}
