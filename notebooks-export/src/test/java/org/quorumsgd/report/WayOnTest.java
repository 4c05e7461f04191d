package org.quorumsgd.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.BatchCommands;

final class WayOnTest {
    @Test
    void aFinalTrainingGoesOnWithItsRunAndARunWithItsBatch(@TempDir Path output) throws IOException {
        Path inner = Files.createDirectories(output.resolve("night/final"));
        Files.createFile(inner.resolveSibling(RunFiles.MANIFEST));
        assertThat(WayOn.of("interrupted", new LocalDirectory(inner)))
                .get()
                .asString()
                .contains("--run-id night --resume");

        assertThat(WayOn.of("interrupted", new LocalDirectory(inner.resolveSibling("own"))))
                .get()
                .asString()
                .contains("--run-id own --resume");

        Files.createFile(output.resolve(BatchCommands.FILE));
        assertThat(WayOn.of("interrupted", new LocalDirectory(inner)))
                .get()
                .asString()
                .contains("its batch");
        assertThat(WayOn.of("done", new LocalDirectory(inner))).isEmpty();
    }
}
