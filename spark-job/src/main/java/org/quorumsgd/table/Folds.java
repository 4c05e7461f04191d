package org.quorumsgd.table;

import java.io.Serializable;
import java.util.function.ToIntFunction;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.Part;

/**
 * Draws the folds of {@link TargetEncoding}. After a split by entity, an entity has one fold.
 *
 * @param separatesCopies whether equal rows get folds of their own. Duplicates must not, or they would see their own label. Rows that are equal
 *     by chance must, or their fold would follow from their label.
 */
record Folds(int count, boolean separatesCopies) implements Serializable {
    static final int HELD_OUT = -1;

    /** The driver holds the sums of each fold, so a large table has fewer. */
    static Folds of(CodeDetection detection) {
        return new Folds(detection.rows() > 10_000_000 ? 5 : 10, detection.rowsCoincide());
    }

    /** Returns the function that gives the sorted rows of one partition of {@link TableDealer} their folds, in their order. */
    ToIntFunction<InternalRow> ofPartition() {
        return new ToIntFunction<>() {
            private long previous;
            private long copies;

            @Override
            public int applyAsInt(InternalRow row) {
                if (row.getInt(TableDealer.PART) != Part.TRAINING.ordinal()) {
                    return HELD_OUT;
                }
                long hash = row.getLong(TableDealer.HASH);
                copies = separatesCopies && hash == previous ? copies + 1 : 0;
                previous = hash;
                // Small salts would repeat the draws of the split.
                return Math.floorMod(
                        row.isNullAt(TableDealer.ENTITY)
                                ? RandomStreams.absorb(hash, -100 - copies)
                                : RandomStreams.absorb(0, Double.doubleToLongBits(row.getDouble(TableDealer.ENTITY))),
                        count);
            }
        };
    }
}
