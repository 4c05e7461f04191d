package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;

/**
 * Sparse vectors in compressed sparse row form, filled row by row. The entries of row r are those from {@code begin(r)} to
 * {@code begin(r + 1) - 1}. An index may occur several times in a row, and its values then add up.
 *
 * <p>Indices may form chains, as the bins of a number do. An entry then also counts for all indices on the way to the end of its chain, so
 * that two entries stand for any number of bins.
 */
public final class SparseRows {
    private static final byte[] NO_CHAINS = new byte[0];

    private byte[] links = NO_CHAINS;
    private int[] begins = new int[2];
    private int[] indices = new int[64];
    private float[] values = new float[64];
    private int rows;
    private int entries;

    /**
     * Joins indices into chains.
     *
     * @param links for each index, the step to the next one of its chain: -1, +1, or 0 at the end; all steps of a chain are equal
     */
    public void chain(byte[] links) {
        this.links = links;
    }

    /** Returns the {@link #chain links}, or none if no index has one. The caller must not write to them. */
    public byte[] links() {
        return links;
    }

    /** Returns the same vectors without chains. */
    public SparseRows unchained() {
        if (links.length == 0) {
            return this;
        }
        SparseRows plain = new SparseRows();
        for (int row = 0; row < rows; row++) {
            for (int entry = begins[row]; entry < begins[row + 1]; entry++) {
                int index = indices[entry];
                plain.add(index, values[entry]);
                while (links[index] != 0) {
                    index += links[index];
                    plain.add(index, values[entry]);
                }
            }
            plain.endRow();
        }
        return plain;
    }

    /** Makes room for so many entries in all. */
    void reserve(int capacity) {
        if (capacity > indices.length) {
            indices = Arrays.copyOf(indices, capacity);
            values = Arrays.copyOf(values, capacity);
        }
    }

    /** Adds an entry to the row that is being filled. */
    public void add(int index, float value) {
        if (entries == indices.length) {
            reserve(4 * entries);
        }
        indices[entries] = index;
        values[entries++] = value;
    }

    /** Multiplies each entry by a factor, which is asked for with its index. */
    void scale(IntToDoubleFunction factor) {
        for (int entry = 0; entry < entries; entry++) {
            values[entry] *= (float) factor.applyAsDouble(indices[entry]);
        }
    }

    /** Ends the row that is being filled, which may be empty. */
    public void endRow() {
        if (++rows == begins.length) {
            begins = Arrays.copyOf(begins, 2 * rows + 128);
        }
        begins[rows] = entries;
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
