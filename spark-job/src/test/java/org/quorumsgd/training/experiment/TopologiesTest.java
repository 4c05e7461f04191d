package org.quorumsgd.training.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.decentralized.Topology;

final class TopologiesTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileOfLinksIsReadAsWindowsSavesIt(String charset, @TempDir Path directory) throws IOException {
        Path links =
                Files.writeString(directory.resolve("links.csv"), "\uFEFF0,1\r\n1,2\r\n", Charset.forName(charset));
        String keys = "algorithm = dasgd, clock = virtual, agents = 3, topology.graph = file";
        Topology read = Objects.requireNonNull(Topologies.of(
                ConfigurationLoader.fromText(keys, "test", List.of("topology.file=" + links)), new Configuration()));
        assertThat(read.neighbours()).containsExactly(List.of(1), List.of(0, 2), List.of(1));
    }
}
