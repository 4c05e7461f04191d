package org.quorumsgd.data.split;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.hash.Murmur3_x86_32;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.data.reading.Sources;
import org.quorumsgd.random.RandomStreams;

class SpreadCopiesTest {
    private static final int PARTITIONS = 3;

    @ParameterizedTest
    @ValueSource(ints = {1, 300, Integer.MAX_VALUE})
    void copiesAreNumberedByTheirOtherColumnsInAnyOrderOfTheTable(int hashes) throws IOException {
        Random random = new Random(hashes);
        List<Row> rows = new ArrayList<>();
        List<List<Long>> expected = new ArrayList<>();
        Map<List<Long>, Long> counts = new HashMap<>();
        for (long number = 0; number < 500; number++) {
            long hash = RandomStreams.absorb(0, random.nextInt(hashes));
            int part = random.nextInt(2);
            long copy = counts.merge(List.of(hash, (long) part), 1L, Long::sum) - 1;
            long place = copy == 0 ? hash : RandomStreams.absorb(hash, Long.MIN_VALUE + copy);
            long partition = Math.floorMod(Murmur3_x86_32.hashLong(place, 42), PARTITIONS);
            rows.add(RowFactory.create(hash, part, number));
            expected.add(List.of(partition, place, (long) part, number));
        }
        expected.sort(Comparator.<List<Long>, Long>comparing(row -> row.get(0))
                .thenComparing(row -> row.get(1))
                .thenComparing(row -> row.get(2)));
        Collections.shuffle(rows, random);

        try (SparkSession session = Sources.session()) {
            StructType schema = StructType.fromDDL("hash long, part int, number long");
            List<List<Long>> dealt = SpreadCopies.of(session.createDataFrame(rows, schema), PARTITIONS)
                    .map(row -> List.of(
                            (long) TaskContext.getPartitionId(),
                            SpreadCopies.place(row),
                            (long) row.getInt(1),
                            row.getLong(2)))
                    .collect();

            assertThat(dealt).isEqualTo(expected);
        }
    }
}
