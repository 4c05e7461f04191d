package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.reading.TaskErrors;
import scala.Tuple2;

/**
 * Counts the ids of the training rows. Their keys are shuffled in shards of sorted arrays, not one by one.
 *
 * @param names of the vocabularies
 */
record VocabularyPass(StructType schema, List<IdColumn> columns, List<String> names) implements Serializable {
    private static final int SHARDS = 16;
    private static final int BUFFERED = 1 << 16;

    /** Returns the earlier vocabularies with the ids added that occur often enough. The result does not depend on the order of the rows. */
    static Vocabularies run(KeyedRows rows, Map<String, String> numbered, int leastCount, Vocabularies earlier) {
        if (numbered.isEmpty()) {
            return Vocabularies.NONE;
        }
        List<String> names = numbered.values().stream().distinct().sorted().toList();
        VocabularyPass pass = new VocabularyPass(rows.schema(), IdColumn.in(rows.schema(), numbered), names);
        Map<Integer, long[]> shards = TaskErrors.unwrapped(() -> rows.rdd()
                .mapPartitionsToPair(pass::counted)
                .reduceByKey(IdCounts::plus, SHARDS)
                .mapValues(counts -> counts.atLeast(leastCount))
                .collectAsMap());
        Map<String, Vocabulary> found = new TreeMap<>();
        for (String name : names) {
            int first = names.indexOf(name) * SHARDS;
            found.put(
                    name,
                    earlier.get(name)
                            .with(IntStream.range(first, first + SHARDS)
                                    .mapToObj(shard -> shards.getOrDefault(shard, new long[0]))
                                    .flatMapToLong(Arrays::stream)));
        }
        return new Vocabularies(found);
    }

    private Iterator<Tuple2<Integer, IdCounts>> counted(Iterator<InternalRow> rows) {
        Shard[] shards =
                Stream.generate(Shard::new).limit((long) SHARDS * names.size()).toArray(Shard[]::new);
        List<LongConsumer> targets = new ArrayList<>();
        for (IdColumn column : columns) {
            int first = names.indexOf(column.vocabulary()) * SHARDS;
            targets.add(key -> shards[first + Math.floorMod(key, SHARDS)].add(key));
        }
        rows.forEachRemaining(row -> {
            if (row.getInt(KeyedRows.SPLIT) == KeyedRows.TRAINING) {
                InternalRow values = KeyedRows.values(row.getBinary(KeyedRows.VALUES), schema);
                for (int i = 0; i < columns.size(); i++) {
                    columns.get(i).keys(values, targets.get(i));
                }
            }
        });
        return IntStream.range(0, shards.length)
                .mapToObj(shard -> new Tuple2<>(shard, shards[shard].counts()))
                .iterator();
    }

    private static final class Shard {
        private long[] buffer = new long[16];
        private int length;
        private IdCounts counted = IdCounts.NONE;

        void add(long key) {
            if (length == BUFFERED) {
                counts();
            } else if (length == buffer.length) {
                buffer = Arrays.copyOf(buffer, 2 * length);
            }
            buffer[length++] = key;
        }

        IdCounts counts() {
            counted = counted.plus(IdCounts.of(buffer, length));
            length = 0;
            return counted;
        }
    }
}
