package org.quorumsgd.model.features;

/** Runs a {@link Preprocessing} on records, for training and scoring alike, and fills one batch of a network's inputs. */
public final class FeatureWriter {
    private final RecordLayout layout;
    private final float[] dense;
    private final SparseRows lookups;
    private final SparseRows[] own;

    private int nextDense;
    private int column;
    private int firstLookup;

    FeatureWriter(RecordLayout layout, InputBatch batch) {
        this.layout = layout;
        dense = batch.dense();
        lookups = batch.sparse().getOrDefault(Preprocessing.LOOKUPS, new SparseRows());
        lookups.chain(layout.links());
        lookups.reserve(2 * dense.length + dense.length / 2); // a number has two entries, and categories need some too
        own = new SparseRows[layout.columns()];
        for (int i : layout.withOwnInput()) {
            own[i] = batch.sparse(Preprocessing.ownInput(i));
        }
    }

    /** Writes the next example, whose record begins at {@code from}. */
    public void write(float[] record, int from) {
        for (column = 0; column < own.length; column++) {
            firstLookup = layout.firstLookup(column);
            layout.transform(column).write(record, layout.begin(column, record, from), this);
        }
        lookups.endRow();
        for (int i : layout.withOwnInput()) {
            own[i].endRow();
        }
    }

    void dense(float feature) {
        dense[nextDense++] = feature;
    }

    /** Adds a shared sparse feature, counted from the column's first one. */
    void lookup(int index, float value) {
        lookups.add(firstLookup + index, value);
    }

    void own(int index, float value) {
        own[column].add(index, value);
    }
}
