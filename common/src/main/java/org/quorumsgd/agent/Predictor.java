package org.quorumsgd.agent;

import java.util.List;
import java.util.function.Consumer;

/** A model applied to an agent's share of a split, whose examples have the positions 0 to size - 1. */
public interface Predictor {
    /**
     * The predictions for some examples.
     *
     * @param values class probabilities of shape (examples, classes), or predicted numbers of shape (examples, outputs)
     * @param targets the true class or numbers of each example
     * @param weights of the examples in the loss; empty if all are 1
     * @param offsets what was added to each example's outputs; empty if nothing was
     * @param bases what has been subtracted from each example's target in place of an offset, in the same unit; empty if nothing has
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares batches
    record Batch(float[] values, float[] targets, float[] weights, float[] offsets, float[] bases) {}

    int size();

    /** Returns the names of the table columns that the features come from; other data have none. */
    List<String> columns();

    /** Returns the time of the example at a position, or NaN if it has none. */
    default double time(int position) {
        return Double.NaN;
    }

    /** Predicts the examples at these positions and hands them over in order, batch by batch. */
    void predict(int[] positions, Consumer<Batch> consumer);

    /** Does the same after example {@code positions[i]} has taken one of the {@link #columns} from example {@code positions[donors[i]]}. */
    void predictPermuted(int[] positions, int column, int[] donors, Consumer<Batch> consumer);

    /** Returns these examples' cells in a column of single values. A cell is a value as the model holds it; its first number identifies it. */
    default float[][] cells(int[] positions, int column) {
        throw new IndexOutOfBoundsException(column);
    }

    /** Predicts these examples as if they all had the same one of a column's {@link #cells}. */
    default void predictWith(int[] positions, int column, float[] cell, Consumer<Batch> consumer) {
        throw new IndexOutOfBoundsException(column);
    }
}
