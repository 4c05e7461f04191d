package org.quorumsgd.data.arrow;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;

/** Counts the ids in one partition. Each vocabulary has {@link #SHARDS} shards of sorted keys, so that they are not shuffled one by one. */
final class IdCounter {
    static final int SHARDS = 16;
    private static final int BUFFERED = 1 << 16;

    private final StructType schema;
    private final List<IdColumn> columns;
    private final Shard[] shards;
    private final List<LongConsumer> targets = new ArrayList<>();

    /** @param names of the vocabularies, in the order of their shards */
    IdCounter(StructType schema, List<IdColumn> columns, List<String> names) {
        this.schema = schema;
        this.columns = columns;
        this.shards =
                Stream.generate(Shard::new).limit((long) SHARDS * names.size()).toArray(Shard[]::new);
        for (IdColumn column : columns) {
            int first = names.indexOf(column.vocabulary()) * SHARDS;
            targets.add(key -> shards[first + Math.floorMod(key, SHARDS)].add(key));
        }
    }

    /** Takes in a row of {@link KeyedRows}, if it is trained on. */
    void add(InternalRow keyed) {
        if (!columns.isEmpty() && keyed.getInt(KeyedRows.SPLIT) == KeyedRows.TRAINING) {
            InternalRow values = KeyedRows.values(keyed.getBinary(KeyedRows.VALUES), schema);
            for (int i = 0; i < columns.size(); i++) {
                columns.get(i).keys(values, targets.get(i));
            }
        }
    }

    List<IdCounts> shards() {
        return Stream.of(shards).map(Shard::counts).toList();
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
