package org.quorumsgd.data.table.fit;

import java.io.Serializable;

/**
 * The floats that stand before the record of a row in an agent's files: the first label, the weight, the further labels, and then what
 * rounding to a float has taken from each label. A label thus keeps 48 bits until it is scaled. The row's time comes last, also in two floats.
 *
 * @param precise whether the remainders are stored; they are not for classes
 * @param timed whether the time is stored
 */
public record RecordHeader(int labels, boolean precise, boolean timed) implements Serializable {
    public static final int WEIGHT = 1;

    public int length() {
        return 1 + (precise ? 2 * labels : labels) + (timed ? 2 : 0);
    }

    private static int place(int label) {
        return label == 0 ? 0 : label + 1;
    }

    public void put(float[] row, int label, double value) {
        row[place(label)] = (float) value;
        if (precise) {
            row[1 + labels + label] = (float) (value - (float) value);
        }
    }

    public double label(float[] row, int label) {
        return row[place(label)] + (precise ? (double) row[1 + labels + label] : 0);
    }

    public void putTime(float[] row, double time) {
        row[length() - 2] = (float) time;
        row[length() - 1] = (float) (time - (float) time);
    }

    /** Returns a time with the precision that a row keeps of it. */
    public double storedTime(double time) {
        float[] row = new float[length()];
        putTime(row, time);
        return time(row);
    }

    /** Returns the row's time, or NaN if it has none. */
    public double time(float[] row) {
        return timed ? row[length() - 2] + (double) row[length() - 1] : Double.NaN;
    }
}
