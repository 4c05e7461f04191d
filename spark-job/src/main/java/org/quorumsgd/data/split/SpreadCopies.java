package org.quorumsgd.data.split;

import static org.apache.spark.sql.functions.col;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.random.RandomStreams;

/**
 * Partitions and orders rows by their hash, but gives each further copy of a row a place of its own. An agent that held all copies would count them
 * less than the others count their rows. Copies are alike, so the result does not depend on their order in the table.
 */
public final class SpreadCopies {
    private static final int HASH = 0;
    private static final int PART = 1;
    private static final String PLACE = "place";

    private SpreadCopies() {}

    /**
     * Returns the rows with their {@link #place} as a last column. Only the further copies are shuffled twice.
     *
     * @param rows their first columns are the hash and the number of the part of the split; the others break ties
     */
    public static JavaRDD<InternalRow> of(Dataset<Row> rows, int partitions) {
        JavaRDD<InternalRow> all =
                sorted(rows, rows.columns()[HASH], partitions).mapPartitions(SpreadCopies::placed);
        StructType placed = rows.schema().add(PLACE, DataTypes.LongType);
        JavaRDD<InternalRow> further = all.filter(SpreadCopies::isFurtherCopy);
        JavaRDD<InternalRow> moved =
                sorted(SparkLine.table(rows.sparkSession(), further.rdd(), placed), PLACE, partitions);
        // Spark may replace an empty shuffle by no partitions.
        return moved.getNumPartitions() == 0 ? all : all.zipPartitions(moved, SpreadCopies::merged);
    }

    /** Returns the hash of a row, unless it is a further copy. */
    public static long place(InternalRow placed) {
        return placed.getLong(placed.numFields() - 1);
    }

    public static boolean isFurtherCopy(InternalRow placed) {
        return place(placed) != placed.getLong(HASH);
    }

    private static JavaRDD<InternalRow> sorted(Dataset<Row> rows, String key, int partitions) {
        Column[] order = Stream.concat(Stream.of(key), Stream.of(rows.columns()))
                .map(name -> col(name))
                .toArray(Column[]::new);
        return rows.repartition(partitions, col(key))
                .sortWithinPartitions(order)
                .queryExecution()
                .toRdd()
                .toJavaRDD();
    }

    /** Leaves out the further copies of the first side. Spark overwrites a row with the next one, so a side moves on only after its row has been used. */
    private static Iterator<InternalRow> merged(Iterator<InternalRow> one, Iterator<InternalRow> other) {
        return new Iterator<>() {
            private @Nullable InternalRow first;
            private @Nullable InternalRow second;

            @Override
            public boolean hasNext() {
                while (first == null && one.hasNext()) {
                    InternalRow row = one.next();
                    first = isFurtherCopy(row) ? null : row;
                }
                second = second == null && other.hasNext() ? other.next() : second;
                return first != null || second != null;
            }

            @Override
            public InternalRow next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                boolean isFirst = second == null || (first != null && place(first) <= place(second));
                InternalRow row = Objects.requireNonNull(isFirst ? first : second);
                if (isFirst) {
                    first = null;
                } else {
                    second = null;
                }
                return row;
            }
        };
    }

    /** Takes the sorted rows of one partition. */
    private static Iterator<InternalRow> placed(Iterator<InternalRow> rows) {
        return new Iterator<>() {
            private long hash;
            private int part = -1;
            private long copy;

            @Override
            public boolean hasNext() {
                return rows.hasNext();
            }

            @Override
            public InternalRow next() {
                InternalRow row = rows.next();
                copy = row.getLong(HASH) == hash && row.getInt(PART) == part ? copy + 1 : 0;
                hash = row.getLong(HASH);
                part = row.getInt(PART);
                // Small salts would repeat the draws of the split.
                long place = copy == 0 ? hash : RandomStreams.absorb(hash, Long.MIN_VALUE + copy);
                return new JoinedRow(row, new GenericInternalRow(new Object[] {place}));
            }
        };
    }
}
