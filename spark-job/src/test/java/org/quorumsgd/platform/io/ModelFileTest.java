package org.quorumsgd.platform.io;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.InvalidInputException;

class ModelFileTest {
    /** It has no blocks on the disk; nobody reads it. */
    @Test
    void fileThatMemoryCannotHoldIsRefusedUnread(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("model.pt");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(5L << 30);
        }
        assertThatThrownBy(() -> ModelFile.read(file.toString(), new Configuration(false)))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageMatching("Invalid model\\.file: " + file + " of 5120 MiB \\(expected at most \\d+ MiB,.*");
    }
}
