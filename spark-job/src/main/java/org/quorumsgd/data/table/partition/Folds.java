package org.quorumsgd.data.table.partition;

import java.io.Serializable;
import java.util.Arrays;
import java.util.function.ToIntBiFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.data.split.SpreadCopies;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.data.table.scan.CodeDetection;
import org.quorumsgd.data.table.scan.LongSums;
import org.quorumsgd.random.RandomStreams;

/** Decides from which training rows a row gets its label statistics. Each row has a fold, and some folds are hidden from it. */
sealed interface Folds extends Serializable {
    /** A fold's number has so many bits. */
    int BITS = 6;

    /** The fold of a held-out row from which no training row is hidden. */
    int NONE = -1;

    /** The driver holds the sums of each fold, so a large table has fewer. */
    static Folds random(CodeDetection detection) {
        return new Drawn(detection.rows() > 10_000_000 ? 5 : 10, detection.rowsCoincide());
    }

    /** Cuts the training rows into periods with about equally many rows. */
    static Folds byTime(CodeDetection detection, double lastTime, RecordHeader header) {
        double[] times = DoubleStream.of(detection.sample().times())
                .filter(Double::isFinite)
                .sorted()
                .toArray();
        int count = Math.min(
                times.length, detection.rows() > 10_000_000 ? 8 : detection.rows() > 250_000 ? 16 : (1 << BITS) - 1);
        DoubleStream ends = IntStream.range(1, count).mapToDouble(period -> times[period * times.length / count - 1]);
        return new Periods(
                DoubleStream.concat(ends, DoubleStream.of(lastTime))
                        .map(header::storedTime)
                        .distinct()
                        .toArray(),
                header);
    }

    int count();

    /** Returns the function that gives the sorted rows of one partition of {@link TableDealer} their folds, in their order. */
    ToIntBiFunction<InternalRow, float[]> ofPartition();

    /** Turns the sums of each value in each fold into the sums that are hidden from the rows of that value and fold. */
    LongSums hidden(LongSums ofFolds);

    /** Returns the entry of the {@link #hidden} sums for a row, or -1 if nothing is hidden from it. */
    int find(LongSums hidden, long value, int fold);

    /**
     * Random folds, each of which is hidden from its own rows. After a split by entity, an entity has one fold.
     *
     * @param separatesCopies whether equal rows get folds of their own. Duplicates must not, or they would see their own label. Rows that are equal
     *     by chance must, or their fold would follow from their label.
     */
    record Drawn(int count, boolean separatesCopies) implements Folds {
        @Override
        public ToIntBiFunction<InternalRow, float[]> ofPartition() {
            return (row, record) -> {
                if (!TableDealer.isTraining(row)) {
                    return NONE;
                }
                long hash = separatesCopies ? SpreadCopies.place(row) : row.getLong(TableDealer.HASH);
                // Small salts would repeat the draws of the split.
                return Math.floorMod(
                        row.isNullAt(TableDealer.ENTITY)
                                ? RandomStreams.absorb(hash, -100)
                                : RandomStreams.absorb(0, Double.doubleToLongBits(row.getDouble(TableDealer.ENTITY))),
                        count);
            };
        }

        @Override
        public LongSums hidden(LongSums ofFolds) {
            return ofFolds;
        }

        @Override
        public int find(LongSums hidden, long value, int fold) {
            return hidden.find(value << BITS | fold);
        }
    }

    /**
     * Periods of time. Its own period and all later ones are hidden from a row, also from a held-out one. Rows without a time come last.
     *
     * @param ends the last time of each period, in increasing order
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares folds
    record Periods(double[] ends, RecordHeader header) implements Folds {
        @Override
        public int count() {
            return ends.length + 1;
        }

        @Override
        public ToIntBiFunction<InternalRow, float[]> ofPartition() {
            return (row, record) -> {
                int found = Arrays.binarySearch(ends, header.time(record));
                int period = found < 0 ? -1 - found : found;
                return period < ends.length || TableDealer.isTraining(row) ? period : NONE;
            };
        }

        @Override
        public LongSums hidden(LongSums ofFolds) {
            long[] keys = IntStream.range(0, ofFolds.size())
                    .mapToLong(ofFolds::key)
                    .sorted()
                    .toArray();
            LongSums hidden = new LongSums(ofFolds.width());
            for (int i = keys.length - 1; i >= 0; i--) {
                hidden.add(keys[i], ofFolds, ofFolds.find(keys[i]));
                if (i + 1 < keys.length && keys[i + 1] >> BITS == keys[i] >> BITS) {
                    hidden.add(keys[i], hidden, hidden.find(keys[i + 1]));
                }
            }
            return hidden;
        }

        @Override
        public int find(LongSums hidden, long value, int fold) {
            int entry = -1;
            for (int period = fold; entry < 0 && period < count(); period++) {
                entry = hidden.find(value << BITS | period);
            }
            return entry;
        }
    }
}
