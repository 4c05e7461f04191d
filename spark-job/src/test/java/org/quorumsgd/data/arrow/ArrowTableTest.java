package org.quorumsgd.data.arrow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.reading.Sources;

final class ArrowTableTest {
    @Test
    void testRowsTakeTheIntegerTypeOfTrainingUnlessThatCutsThemOff(@TempDir Path directory) throws IOException {
        Path train = Files.writeString(directory.resolve("train.csv"), "price,label\n12,0\n13,1\n");
        Path test = Files.writeString(directory.resolve("test.csv"), "price,label\n14.0,0\n");
        Configuration configuration =
                Sources.configuration(train, "data { validation-fraction = 0, test-path = \"" + test + "\" }");
        try (SparkSession session = Sources.session()) {
            assertThat(new ArrowTable(session, configuration, Precedent.NONE)
                            .test()
                            .toJSON()
                            .first())
                    .isEqualTo("{\"label\":0,\"price\":14}");

            Files.writeString(test, "price,label\n14.9,0\n");
            assertThatThrownBy(() -> new ArrowTable(session, configuration, Precedent.NONE))
                    .hasMessage("Invalid value of column price in data.test-path: 14.9 (expected a whole number of the"
                            + " type bigint, as in the training rows; data.split-column gives all rows one type)");
        }
    }

    @Test
    void theLargestRowsHaveTheLongestValueOfEachColumnInAnyOrderOfTheTable(@TempDir Path directory) throws IOException {
        List<String> rows = new ArrayList<>(IntStream.range(0, 500)
                .mapToObj(row -> "s".repeat(1 + row) + "," + "t".repeat(row == 7 ? 90 : 1) + ",0")
                .toList());
        try (SparkSession session = Sources.session()) {
            List<UnsafeRow> largest = largest(session, directory.resolve("sorted.csv"), rows);
            Collections.shuffle(rows, new Random(1));

            assertThat(largest(session, directory.resolve("shuffled.csv"), rows))
                    .isEqualTo(largest);
            assertThat(largest).hasSizeBetween(16, 17);
            assertThat(largest.get(0).getString(1)).hasSize(500);
            assertThat(largest.get(1).getString(2)).hasSize(90);
            assertThat(largest(session, directory.resolve("equal.csv"), List.of("a,b,0", "c,d,1")))
                    .isEmpty();
        }
    }

    private static List<UnsafeRow> largest(SparkSession session, Path file, List<String> rows) throws IOException {
        Files.writeString(file, "source,target,label\n" + String.join("\n", rows));
        Configuration configuration =
                Sources.configuration(file, "data { validation-fraction = 0, test-fraction = 0 }");
        ArrowTable table = new ArrowTable(session, configuration, Precedent.NONE);
        return ArrowInput.rows(
                new AgentRows(table, configuration, 32, Vocabularies.NONE).largest(),
                UnsafeProjection.create(table.schema()));
    }
}
