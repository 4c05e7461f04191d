package org.quorumsgd.data.arrow;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.Serializable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.data.reading.TaskErrors;
import scala.Tuple2;

/** What one pass finds in keyed rows: their counts, and the ids of the training rows. Neither depends on their order. */
final class Census {
    /** The key under which the counts of the rows are shuffled, beside the shards of ids. */
    private static final int ROWS = -1;

    final RowCounts counts;
    private final List<String> names;
    private final Map<Integer, long[]> shards = new HashMap<>();

    /**
     * @param numbered the vocabulary of each column of ids
     * @param leastCount rarer ids do not reach the driver
     */
    Census(KeyedRows rows, Map<String, String> numbered, int leastCount) {
        StructType schema = rows.schema();
        List<IdColumn> columns = IdColumn.in(schema, numbered);
        List<String> sorted = numbered.values().stream().distinct().sorted().toList();
        List<Tuple2<Integer, Found>> found = TaskErrors.unwrapped(() -> rows.rdd()
                .mapPartitionsToPair(own -> tallies(own, new RowCounts(schema), new IdCounter(schema, columns, sorted)))
                .reduceByKey(Tally::plus, sorted.isEmpty() ? 1 : IdCounter.SHARDS)
                .mapValues(tally -> new Found(tally.rows, tally.ids.atLeast(leastCount)))
                .collect());
        found.forEach(each -> shards.put(each._1(), each._2().keys));
        this.names = sorted;
        this.counts = found.stream()
                .flatMap(each -> Stream.ofNullable(each._2().rows))
                .findAny()
                .orElseGet(() -> new RowCounts(schema));
    }

    /** Returns the earlier vocabularies with the new ids added. */
    Vocabularies vocabularies(Vocabularies earlier) {
        Map<String, Vocabulary> grown = new TreeMap<>();
        for (String name : names) {
            int first = names.indexOf(name) * IdCounter.SHARDS;
            grown.put(
                    name,
                    earlier.get(name)
                            .with(IntStream.range(first, first + IdCounter.SHARDS)
                                    .mapToObj(shard -> shards.getOrDefault(shard, new long[0]))
                                    .flatMapToLong(Arrays::stream)));
        }
        return new Vocabularies(grown);
    }

    private static Iterator<Tuple2<Integer, Tally>> tallies(
            Iterator<InternalRow> rows, RowCounts counts, IdCounter ids) {
        rows.forEachRemaining(row -> {
            counts.add(row);
            ids.add(row);
        });
        List<IdCounts> shards = ids.shards();
        return Stream.concat(
                        Stream.of(new Tuple2<>(ROWS, new Tally(counts, IdCounts.NONE))),
                        IntStream.range(0, shards.size())
                                .mapToObj(shard -> new Tuple2<>(shard, new Tally(null, shards.get(shard)))))
                .iterator();
    }

    @DefaultSerializer(JavaSerializer.class) // Kryo cannot make records
    private record Tally(@Nullable RowCounts rows, IdCounts ids) implements Serializable {
        Tally plus(Tally other) {
            return new Tally(rows == null || other.rows == null ? null : rows.plus(other.rows), ids.plus(other.ids));
        }
    }

    @DefaultSerializer(JavaSerializer.class)
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    private record Found(@Nullable RowCounts rows, long[] keys) implements Serializable {}
}
