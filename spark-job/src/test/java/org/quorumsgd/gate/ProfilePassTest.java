package org.quorumsgd.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.Test;
import org.quorumsgd.table.LocalSession;

final class ProfilePassTest {
    @Test
    void emptyListsAndMapsAreMissing() throws IOException {
        try (SparkSession session = LocalSession.open()) {
            Dataset<Row> rows = session.sql(
                    "SELECT array_repeat(id, int(id % 2)) tags, if(id = 0, map(), map(id, 1)) amounts FROM range(4)");
            assertThat(ProfilePass.of(rows, functions.lit(0.0), List.of("tags", "amounts"))
                            .columns())
                    .containsExactly(
                            new ColumnProfile("tags", 0.5f, true, Float.NaN, Float.NaN),
                            new ColumnProfile("amounts", 0.25f, true, Float.NaN, Float.NaN));
        }
    }
}
