package org.quorumsgd.store.mlflow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.store.HadoopDirectory;

final class ArtifactTest {
    @Test
    void aSecretThatAnEarlierReleaseHasStoredIsNotUploaded(@TempDir Path run) throws IOException {
        String stored = "{\"version\":3,\"arguments\":[\"width=4\",\"hub_token=madeup\"]}";
        Files.writeString(run.resolve("python.json"), stored);

        Artifact uploaded = Artifact.of(HadoopDirectory.of(new Configuration(), run.toString()), "python.json");

        assertThat(new String(uploaded.content().get().readAllBytes(), UTF_8))
                .isEqualTo(stored.replace("madeup", "*********"))
                .hasSize((int) uploaded.bytes());
    }
}
