package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaPairRDD;
import org.quorumsgd.random.RandomStreams;
import scala.Tuple2;

/**
 * Adds up {@link LongSums} of several columns on the executors, in one shuffle, and collects those of the frequent values. The first sum counts
 * rows. The result does not depend on the partitions.
 *
 * @param foldBits how many last bits of a key are no part of the value
 * @param fewestRows what a value needs to be kept
 * @param mostValues how many are kept at most, by the number of the column
 */
public record FrequentSums(long tableRows, int foldBits, long fewestRows, Map<Long, Integer> mostValues)
        implements Serializable {
    private static final int ROWS_OF_A_BUCKET = 1 << 19;

    /** @param parts sums with a number for their column */
    public Map<Long, LongSums> of(JavaPairRDD<Long, LongSums> parts) {
        Map<Long, LongSums> kept = new HashMap<>();
        onExecutors(parts).collect().forEach(bucket -> kept.merge(bucket._1(), bucket._2(), LongSums::plus));
        return kept;
    }

    /** Returns the same sums in buckets, without collecting them. */
    JavaPairRDD<Long, LongSums> onExecutors(JavaPairRDD<Long, LongSums> parts) {
        int tasks = (int) Math.min(10_000, 1 + tableRows * mostValues.size() / ROWS_OF_A_BUCKET);
        return parts.flatMapToPair(part -> bucketed(part._1(), part._2()))
                .reduceByKey(LongSums::plus, tasks)
                .mapToPair(bucket -> frequent(bucket._1()._1(), bucket._2()));
    }

    private int buckets() {
        return (int) Math.min(1024, 1 + tableRows / ROWS_OF_A_BUCKET);
    }

    private Iterator<Tuple2<Tuple2<Long, Integer>, LongSums>> bucketed(Long column, LongSums sums) {
        LongSums[] buckets = Stream.generate(() -> new LongSums(sums.width()))
                .limit(buckets())
                .toArray(LongSums[]::new);
        for (int entry = 0; entry < sums.size(); entry++) {
            buckets[Math.floorMod(RandomStreams.absorb(0, sums.key(entry) >> foldBits), buckets.length)].add(
                    sums.key(entry), sums, entry);
        }
        return IntStream.range(0, buckets.length)
                .filter(bucket -> buckets[bucket].size() > 0)
                .mapToObj(bucket -> new Tuple2<>(new Tuple2<>(column, bucket), buckets[bucket]))
                .iterator();
    }

    private Tuple2<Long, LongSums> frequent(Long column, LongSums bucket) {
        LongSums values = bucket.merged(foldBits);
        BitSet chosen = new BitSet();
        IntStream.range(0, values.size())
                .filter(entry -> values.sum(entry, 0) >= fewestRows)
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(entry -> -values.sum(entry, 0))
                        .thenComparingLong(values::key))
                .limit(mostValues.getOrDefault(column, 0) / buckets())
                .forEach(chosen::set);
        LongSums kept = new LongSums(bucket.width());
        for (int entry = 0; entry < bucket.size(); entry++) {
            if (chosen.get(values.find(bucket.key(entry) >> foldBits))) {
                kept.add(bucket.key(entry), bucket, entry);
            }
        }
        return new Tuple2<>(column, kept);
    }
}
