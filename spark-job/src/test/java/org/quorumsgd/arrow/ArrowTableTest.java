package org.quorumsgd.arrow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.reading.Precedent;
import org.quorumsgd.reading.Sources;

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
}
