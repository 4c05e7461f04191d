package org.quorumsgd.model.features;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The values of a network's inputs for some examples.
 *
 * @param dense the dense input, example after example
 * @param sparse the other inputs by name, one row for each example
 */
@SuppressWarnings("ArrayRecordComponent") // the array goes to native memory, and no one compares batches
public record InputBatch(float[] dense, Map<String, SparseRows> sparse) {
    /** Returns room for so many examples, which are to be written in order. */
    public static InputBatch empty(List<Input> inputs, int examples) {
        Map<String, SparseRows> sparse = new LinkedHashMap<>();
        for (Input input : inputs) {
            if (!(input instanceof Input.Floats)) {
                sparse.put(input.name(), new SparseRows());
            }
        }
        return new InputBatch(new float[examples * Input.dense(inputs).size()], sparse);
    }

    /** Returns the values of an {@link Input.Indices} or {@link Input.Sparse} input. */
    public SparseRows sparse(String name) {
        SparseRows rows = sparse.get(name);
        if (rows == null) {
            throw new IllegalArgumentException("Invalid input: " + name + " (expected one of " + sparse.keySet() + ")");
        }
        return rows;
    }
}
