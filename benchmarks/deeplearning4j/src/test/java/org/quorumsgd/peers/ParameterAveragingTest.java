package org.quorumsgd.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.dl4j.Dl4jLayers;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.CrossEntropy;

@Tag("long")
final class ParameterAveragingTest {
    @TempDir
    private Path directory;

    @Test
    void itIsTheNetworkOfThePresetAndItRuns() throws IOException {
        Path network = Files.writeString(
                directory.resolve("network.json"),
                Dl4jLayers.of(
                                Presets.boffiCnn(
                                        List.of(new ImageShape(3, 32, 32).input()),
                                        List.of(64, 128, 64),
                                        true,
                                        256,
                                        0.5,
                                        10),
                                new CrossEntropy(10),
                                0)
                        .toJson());
        Map<String, String> spark = Map.of("spark.master", "local[2]", "spark.ui.enabled", "false");
        spark.forEach(System::setProperty);
        try (Contender averaging = new ParameterAveraging("accelerated", network, 2, 8)) {
            assertThat(averaging.parameters()).isEqualTo(314_058);
            assertThat(averaging.run(1)).isPositive().isFinite();
        } finally {
            spark.keySet().forEach(System::clearProperty);
        }
    }
}
