package org.quorumsgd.model.learning;

import java.util.List;
import org.quorumsgd.model.features.InputBatch;

/** Labelled examples that one agent holds, positions 0 to size - 1, as its network takes them. */
public interface Examples {
    int size();

    /** Returns how many targets an example has. */
    default int labels() {
        return 1;
    }

    /** Returns what is added to the outputs for the examples at these positions, or an empty array if nothing is. */
    default float[] offsets(int[] positions) {
        return new float[0];
    }

    /** Returns what has been subtracted from these examples' targets in place of an offset; empty if nothing has. */
    default float[] bases(int[] positions) {
        return new float[0];
    }

    /** Writes the inputs and the targets of the examples at these positions, in their order, into an empty batch. */
    void write(int[] positions, InputBatch batch, float[] targets);

    /** Returns the first target: a class from 0 on, or a number. */
    float target(int position);

    /** How much its loss counts in training, 1 on average. */
    default float weight(int position) {
        return 1;
    }

    /** Returns when the example arose, or NaN if that is not known. */
    default double time(int position) {
        return Double.NaN;
    }

    /** The examples at the given positions, in that order; nothing is copied. */
    Examples select(int[] positions);

    /** Returns the names of the columns that the features come from; images have none. */
    default List<String> columns() {
        return List.of();
    }

    /** Returns a view in which the example at position i has one of the {@link #columns} from the example at {@code donors[i]}. */
    default Examples permuted(int column, int[] donors) {
        throw new IndexOutOfBoundsException(column);
    }

    /** Returns each example's {@link org.quorumsgd.model.features.ColumnCells cell} in a column of single values. */
    default float[][] cells(int column) {
        throw new IndexOutOfBoundsException(column);
    }

    /** Returns a view in which all examples have the same one of a column's {@link #cells}. */
    default Examples with(int column, float[] cell) {
        throw new IndexOutOfBoundsException(column);
    }
}
