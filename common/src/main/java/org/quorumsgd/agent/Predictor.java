package org.quorumsgd.agent;

import java.util.List;
import java.util.function.Consumer;

/** A model applied to an agent's share of a split, whose examples have the positions 0 to size - 1. */
public interface Predictor {
    /**
     * The predictions for some examples.
     *
     * @param values class probabilities of shape (examples, classes), or one predicted number for each example
     * @param targets the true class or number of each example
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares batches
    record Batch(float[] values, float[] targets) {}

    int size();

    /** Returns the names of the table columns that the features come from; other data have none. */
    List<String> columns();

    /** Predicts the examples at these positions and hands them over in order, batch by batch. */
    void predict(int[] positions, Consumer<Batch> consumer);

    /** Does the same after example {@code positions[i]} has taken one of the {@link #columns} from example {@code positions[donors[i]]}. */
    void predictPermuted(int[] positions, int column, int[] donors, Consumer<Batch> consumer);
}
