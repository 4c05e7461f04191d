package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run keeps its convolution algorithm, in a network that is wide enough for Winograd's. */
@Tag("native")
final class CpuConvolutionRunTest {
    @TempDir
    private Path directory;

    @Test
    void aResumedRunKeepsItsAlgorithmWhichIsDirectIfItsManifestNamesNone() throws IOException, InterruptedException {
        Files.writeString(directory.resolve("run.conf"), """
                agents = 2
                batch-size = 32
                theory.lanczos-steps = 0
                probe.every-epochs = 0
                evaluation.every-epochs = 100
                log.every-rounds = 1
                model { preset = boffi-cnn, backend = torch, channels = [48, 64, 4], fully-connected = 6 }
                """);
        InProcess.interruptedAfter(3, files("earlier"), () -> train("earlier", "direct", 1_000_000));
        InProcess.interruptedAfter(3, files("later"), () -> train("later", "winograd", 1_000_000));
        ObjectMapper json = new ObjectMapper();
        Path file = directory.resolve("earlier/manifest.json");
        ObjectNode manifest = (ObjectNode) json.readTree(file.toFile());
        ((ObjectNode) manifest.at("/configuration/model")).remove("cpu-convolution");
        manifest.remove("format");
        json.writeValue(file.toFile(), manifest);
        Files.deleteIfExists(directory.resolve("earlier/.manifest.json.crc"));
        long rounds = 3
                + Math.max(
                        files("earlier").summary().rounds(),
                        files("later").summary().rounds());

        String direct = hash("direct", "direct", rounds);

        assertThat(hash("earlier", "winograd", rounds, "--resume")).isEqualTo(direct);
        assertThat(hash("later", "direct", rounds, "--resume"))
                .isEqualTo(hash("winograd", "winograd", rounds))
                .isNotEqualTo(direct);
    }

    private String hash(String run, String algorithm, long rounds, String... options) throws IOException {
        InProcess done = train(run, algorithm, rounds, options);
        assertThat(done.exitCode()).as("%s", done).isZero();
        return Objects.requireNonNull(files(run).summary().quorumSha256());
    }

    private InProcess train(String run, String algorithm, long rounds, String... options) {
        Stream<String> command = Stream.of(
                "train",
                directory.resolve("run.conf").toString(),
                "--out=" + directory,
                "--run-id=" + run,
                "--set=model.cpu-convolution=" + algorithm,
                "--set=rounds=" + rounds);
        return InProcess.run(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private RunFiles files(String run) {
        return new RunFiles(directory.resolve(run));
    }
}
