package org.quorumsgd.data.split;

import static org.apache.spark.sql.functions.col;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.collections4.IteratorUtils;
import org.apache.commons.collections4.Predicate;
import org.apache.commons.collections4.iterators.PeekingIterator;
import org.apache.commons.lang3.ArrayUtils;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.types.DataTypes;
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
     * Returns the rows with their {@link #place} as a last column. Only those that share their hash are shuffled twice, and sorted by all
     * columns. A sort by the hash alone is a radix sort.
     *
     * @param rows their first columns are the hash and the number of the part of the split; the others break ties
     */
    public static JavaRDD<InternalRow> of(Dataset<Row> rows, int partitions) {
        Column hash = col(rows.columns()[HASH]);
        Column[] order = Stream.of(rows.columns()).map(name -> col(name)).toArray(Column[]::new);
        SparkSession session = rows.sparkSession();
        JavaRDD<InternalRow> all = rdd(rows.repartition(partitions, hash).sortWithinPartitions(hash));
        JavaRDD<InternalRow> tied = all.mapPartitions(sorted -> withTies(sorted, true));
        JavaRDD<InternalRow> placed = rdd(SparkLine.table(session, tied.rdd(), rows.schema())
                        .sortWithinPartitions(order))
                .mapPartitions(SpreadCopies::placed);
        JavaRDD<InternalRow> moved =
                rdd(SparkLine.table(session, placed.rdd(), rows.schema().add(PLACE, DataTypes.LongType))
                        .repartition(partitions, col(PLACE))
                        .sortWithinPartitions(ArrayUtils.insert(0, order, col(PLACE))));
        JavaRDD<InternalRow> single = all.mapPartitions(sorted -> placed(withTies(sorted, false)));
        // Spark may replace an empty shuffle by no partitions.
        return moved.getNumPartitions() == 0 ? single : single.zipPartitions(moved, SpreadCopies::merged);
    }

    /** Returns the hash of a row, unless it is a further copy. */
    public static long place(InternalRow placed) {
        return placed.getLong(placed.numFields() - 1);
    }

    public static boolean isFurtherCopy(InternalRow placed) {
        return place(placed) != placed.getLong(HASH);
    }

    private static JavaRDD<InternalRow> rdd(Dataset<Row> rows) {
        return rows.queryExecution().toRdd().toJavaRDD();
    }

    /** Returns either those of some sorted rows whose hash occurs again, or the others. */
    private static Iterator<InternalRow> withTies(Iterator<InternalRow> sorted, boolean areTied) {
        PeekingIterator<InternalRow> ahead = new PeekingIterator<>(sorted);
        return IteratorUtils.filteredIterator(
                IteratorUtils.transformedIterator(ahead, InternalRow::copy), new Predicate<>() {
                    private boolean tiesWithNext;

                    @Override
                    public boolean evaluate(InternalRow row) {
                        boolean tiesWithLast = tiesWithNext;
                        tiesWithNext = ahead.hasNext() && ahead.peek().getLong(HASH) == row.getLong(HASH);
                        return (tiesWithLast || tiesWithNext) == areTied;
                    }
                });
    }

    /** Spark overwrites a row with the next one, so a side moves on only after its row has been used. */
    private static Iterator<InternalRow> merged(Iterator<InternalRow> one, Iterator<InternalRow> other) {
        return new Iterator<>() {
            private @Nullable InternalRow first;
            private @Nullable InternalRow second;

            @Override
            public boolean hasNext() {
                first = first == null && one.hasNext() ? one.next() : first;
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
