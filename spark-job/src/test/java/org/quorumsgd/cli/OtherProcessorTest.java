package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.Kernels;

/** A run that an earlier version started on another kind of processor is resumed here. */
final class OtherProcessorTest {
    @TempDir
    private Path directory;

    private InProcess train(long rounds) {
        return InProcess.run(
                "train",
                directory.resolve("run.conf").toString(),
                "--out",
                directory.toString(),
                "--run-id",
                "run",
                "--resume",
                "--set",
                "rounds=" + rounds);
    }

    @Test
    void itKeepsItsOrderOfRowsAndIsReportedAsNotBitExact() throws IOException, InterruptedException {
        Files.writeString(directory.resolve("run.conf"), """
                agents = 2, batch-size = 8, model { preset = mlp, hidden = [4] }, theory.lanczos-steps = 0, log.every-rounds = 1
                data { format = table, label-column = y, table = "SELECT double(id) x, id % 2 y FROM range(60)" }
                """);
        RunFiles run = new RunFiles(directory.resolve("run"));
        InProcess.interruptedAfter(3, run, () -> train(100_000_000));
        assertThat(run.manifest().kernels()).containsExactly(Kernels.here());
        assertThat(run.manifest().bitExact()).isTrue();
        long rounds = run.summary().rounds();

        ObjectMapper json = new ObjectMapper();
        ObjectNode earlier = (ObjectNode) json.readTree(run.bytes("manifest.json"));
        earlier.putObject("computing").put("processor", "AMD Phenom II, family 16 model 4, sse4_1");
        ((ObjectNode) earlier.get("configuration")).remove("shuffle");
        earlier.remove("format");
        json.writeValue(run.directory().resolve("manifest.json").toFile(), earlier);

        InProcess resumed = train(rounds + 2);
        assertThat(resumed.out())
                .as("%s", resumed)
                .contains("Resuming after round " + rounds)
                .anyMatch(line -> line.startsWith("Warning: This run is not bit-exact"));
        assertThat(run.manifest().kernels()).containsExactlyInAnyOrder("AMD sse4_1", Kernels.here());
        assertThat(run.lines("manifest.json")).contains("  \"bit_exact\" : false,");
        assertThat(run.manifest().configuration()).containsEntry("shuffle", "stored");
    }
}
