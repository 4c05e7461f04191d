package org.quorumsgd.data.table.scan;

import java.util.stream.DoubleStream;
import org.quorumsgd.model.features.Code;

/**
 * A {@link RowSample} by column. A text is a hash, a sparse vector is its mean magnitude, and a missing value is NaN.
 *
 * @param times NaN without a time column
 * @param entities their positions; NaN unless the table is split by entity
 * @param labels by row and label
 * @param values by feature, element and row
 * @param lowBits the last 32 bits of integers by feature and row, which tell apart those that are one double
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares samples
public record SampleColumns(
        double[] weights, double[] times, double[] entities, double[][] labels, double[][][] values, int[][] lowBits) {
    int rows() {
        return weights.length;
    }

    public double[] of(Slot slot) {
        return values[slot.feature()][slot.element()];
    }

    /** Returns the distances from an origin, as a record would hold them. */
    public float[] floats(Slot slot, double origin) {
        double[] exact = of(slot);
        float[] floats = new float[exact.length];
        for (int row = 0; row < floats.length; row++) {
            floats[row] = (float) (exact[row] - origin);
        }
        return floats;
    }

    /** Counts the rows of each {@link Code#key}. */
    public LongSums keys(Slot slot, boolean isIntegral) {
        LongSums keys = new LongSums(1);
        for (int row = 0; row < rows(); row++) {
            if (Double.isFinite(of(slot)[row])) {
                long rounded = Code.key(of(slot)[row]);
                int lost = isIntegral ? lowBits[slot.feature()][row] - (int) rounded : 0;
                keys.add(rounded + lost, new long[] {1}, 0);
            }
        }
        return keys;
    }

    /** Groups the rows by their values. */
    ValueGroups groups(Slot slot) {
        double[] x = of(slot);
        ValueGroups byDouble = ValueGroups.of(rows(), row -> Double.isFinite(x[row]), row -> {
            long bits = Double.doubleToLongBits(x[row] + 0.0);
            return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
        });
        return DoubleStream.of(x).noneMatch(value -> Math.abs(value) >= 0x1p53)
                ? byDouble
                : ValueGroups.of(
                        rows(),
                        row -> Double.isFinite(x[row]),
                        row -> ((long) byDouble.ofRow()[row] << Integer.SIZE) + lowBits[slot.feature()][row]);
    }
}
