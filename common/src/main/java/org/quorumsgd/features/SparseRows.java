package org.quorumsgd.features;

import java.util.Arrays;

/**
 * Sparse vectors in compressed sparse row form, filled row by row. The entries of row r are those from {@code begin(r)} to
 * {@code begin(r + 1) - 1}. An index may occur several times in a row, and its values then add up.
 */
public final class SparseRows {
    private int[] begins = new int[129];
    private int[] indices = new int[256];
    private float[] values = new float[256];
    private int rows;
    private int entries;

    /** Adds an entry to the row that is being filled. */
    public void add(int index, float value) {
        if (entries == indices.length) {
            indices = Arrays.copyOf(indices, 4 * entries);
            values = Arrays.copyOf(values, 4 * entries);
        }
        indices[entries] = index;
        values[entries++] = value;
    }

    /** Ends the row that is being filled, which may be empty. */
    public void endRow() {
        if (++rows == begins.length) {
            begins = Arrays.copyOf(begins, 2 * rows);
        }
        begins[rows] = entries;
    }

    /** Removes all rows and keeps their memory. */
    public void clear() {
        rows = 0;
        entries = 0;
    }

    public int rows() {
        return rows;
    }

    /** Returns the first entry of a row; {@code begin(rows())} is the number of entries. */
    public int begin(int row) {
        return begins[row];
    }

    /** Returns the index of each entry. The array may be longer than the entries, and the caller must not write to it. */
    public int[] indices() {
        return indices;
    }

    /** Returns the value of each entry. The array may be longer than the entries, and the caller must not write to it. */
    public float[] values() {
        return values;
    }
}
