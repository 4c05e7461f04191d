package org.quorumsgd.backend.torch;

import java.util.Map;
import java.util.stream.IntStream;
import org.bytedeco.pytorch.Tensor;
import org.quorumsgd.model.features.SparseRows;

/**
 * The inputs of a batch as tensors, which belong to the caller's {@code PointerScope}.
 *
 * @param sparse the inputs of indices and the sparse inputs by name
 */
record TorchInputs(Tensor dense, Map<String, Bags> sparse) {
    /**
     * Sparse rows as {@code embedding_bag} takes them.
     *
     * @param offsets the first entry of each row, [batch]
     */
    record Bags(Tensor indices, Tensor offsets, Tensor values) {
        static Bags of(SparseRows given, DeviceMemory memory) {
            SparseRows rows = given.unchained();
            int entries = rows.begin(rows.rows());
            // A batch without entries gets one of value 0, because a tensor cannot be made from an empty array.
            long[] indices = new long[Math.max(entries, 1)];
            float[] values = new float[indices.length];
            for (int j = 0; j < entries; j++) {
                indices[j] = rows.indices()[j];
                values[j] = rows.values()[j];
            }
            long[] offsets =
                    IntStream.range(0, rows.rows()).mapToLong(rows::begin).toArray();
            return new Bags(memory.upload(indices), memory.upload(offsets), memory.upload(values, values.length));
        }
    }
}
