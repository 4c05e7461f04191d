package org.quorumsgd.table;

import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.jspecify.annotations.Nullable;

/**
 * A Spark ML vector, dense or sparse, as Spark SQL stores it. Its stored entries may include zeros.
 *
 * @param indices null for a dense vector
 */
record SparseValue(int size, @Nullable ArrayData indices, ArrayData values) {
    /** Up to here every index is exact as a float. */
    static final int LONGEST = 1 << 24;

    private static final int FIELDS = 4;
    private static final byte SPARSE = 0;

    /** Returns a view of the vector in a row, which is valid for as long as the row is. */
    static SparseValue at(InternalRow row, int place) {
        InternalRow vector = row.getStruct(place, FIELDS);
        ArrayData values = vector.getArray(3);
        return vector.getByte(0) == SPARSE
                ? new SparseValue(vector.getInt(1), vector.getArray(2), values)
                : new SparseValue(values.numElements(), null, values);
    }

    int stored() {
        return values.numElements();
    }

    int index(int stored) {
        return indices == null ? stored : indices.getInt(stored);
    }

    /** Returns a stored value, or 0 if it is not finite. */
    float value(int stored) {
        float value = (float) values.getDouble(stored);
        return Float.isFinite(value) ? value : 0;
    }

    /** Returns the number of values other than 0. */
    int entries() {
        int entries = 0;
        for (int j = 0; j < stored(); j++) {
            entries += value(j) != 0 ? 1 : 0;
        }
        return entries;
    }

    /** Returns the mean magnitude of the values other than 0, or NaN if there are none. */
    float meanMagnitude() {
        double sum = 0;
        for (int j = 0; j < stored(); j++) {
            sum += Math.abs(value(j));
        }
        return (float) (sum / entries());
    }
}
