package org.quorumsgd.backend.saved;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.run.QuorumHash;

/**
 * The presets that were released before they had a description keep their initial parameters and their files. The hashes were taken from
 * the released version. Gradients are not pinned, because native kernels round differently on different processors.
 */
@Tag("slow")
final class PresetPinsTest {
    /** The hashes are those of the initial vector, its blocks, the ONNX and safetensors files, and Deeplearning4j's JSON. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1, 8, 8 | mlp | e45f492ccb4b5e6e 8646e215e71fb934 5b95f4d687ac5a82 e4ba67d96af8b3a1 ebcece7decf1f2e1
        1, 8, 8 | lenet | a5dd12168c31cf5f ebbf9b7ad13c2156 9c5dc3cc2199a612 0062a7cbceb455be ca0a2e4e37f38191
        1, 8, 8 | boffi-cnn | 7b69f82708e19341 5bb29871992ad1fb 92ce1ba2a1f0661d eb3709430957d200 f7ebe443c7f040c9
        3, 32, 32 | mlp | e3d935d1ecac955b 28e6ef67d5f643c1 8815c6c3a9965260 b953ade7671cf532 6248c9254bb20413
        3, 32, 32 | lenet | d21f6041e9599dd8 27d7708408a143f5 2648c06e97e4fc09 b58b84448607a703 64c18c74f171b723
        3, 32, 32 | boffi-cnn | 4b71744b92f4f6b4 91e35e3d8e141867 d33e36191620a967 ffd0a910d629be17 bead78138526e5f3
        """)
    void imageModelsAreTheReleasedOnesWithEitherBackend(String shape, String preset, String hashes) throws IOException {
        Input.Floats input = new Input.Floats(
                Input.DENSE, Stream.of(shape.split(", ")).map(Integer::valueOf).toList());
        float[] mean = new float[input.shape().get(0)];
        float[] deviation = mean.clone();
        Arrays.fill(mean, 0.25f);
        Arrays.fill(deviation, 64);
        ModelInput pixels = new ModelInput.Pixels(new Normalisation(mean, deviation), input.size());
        for (String backend : List.of("dl4j", "torch")) {
            assertThat(String.join(
                            " ",
                            hashes(
                                    preset,
                                    backend,
                                    input,
                                    pixels,
                                    new CrossEntropy(10),
                                    "model.onnx",
                                    "quorum.safetensors",
                                    "model.zip")))
                    .as(backend)
                    .isEqualTo(hashes);
        }
    }

    @Test
    void aTablesModelIsTheReleasedOneWithEitherBackend() throws IOException {
        Input.Floats input = new Input.Floats(Input.DENSE, List.of(7));
        ModelInput columns = new ModelInput.Columns(new Preprocessing(
                TrainingLoss.SQUARED, Regression.of(new Squared(), List.of(new Label("y", 0, 1))), List.of()));
        for (String backend : List.of("dl4j", "torch")) {
            assertThat(String.join(
                            " ",
                            hashes("mlp", backend, input, columns, new Squared(), "quorum.safetensors", "model.zip")))
                    .as(backend)
                    .isEqualTo("29287691198c8027 338121097ec0998f 497b2c8ca2b01104 c1d77dbfd7a25d35");
        }
    }

    private static List<String> hashes(
            String preset, String backend, Input.Floats input, ModelInput data, NetworkLoss loss, String... files)
            throws IOException {
        Configuration configuration = ConfigurationLoader.fromText("""
                agents = 2, start = own
                model { preset = %s, backend = %s, dropout = 0.25, l2 = 0.001 }
                model { hidden = [12, 8], channels = [3, 4, 5], fully-connected = 8 }
                """.formatted(preset, backend), "test", List.of());
        PlannedModel model = ModelFamily.of(configuration)
                .plan(configuration, List.of(input), loss, new org.apache.hadoop.conf.Configuration(false));
        AgentState start = model.network().start(1);
        List<String> hashes = new ArrayList<>();
        hashes.add(QuorumHash.sha256(start.position().hostValues()));
        // The released blocks had neither a shape nor a sparseRow, and were all updated densely.
        String blocks = model.network().blocks().toString().replaceAll(", sparseRow=0, shape=\\[[\\d, ]+]", "");
        hashes.add(QuorumHash.sha256(blocks.getBytes(StandardCharsets.UTF_8)));
        Map<String, ModelWriter> writers = ModelFiles.of(configuration, model, input, data, loss, List.of(), null);
        for (String file : files) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            Objects.requireNonNull(writers.get(file)).write(out, start.position(), start.statistics());
            hashes.add(QuorumHash.sha256(file.endsWith(".zip") ? firstEntry(out.toByteArray()) : out.toByteArray()));
        }
        return hashes.stream().map(hash -> hash.substring(0, 16)).toList();
    }

    /** An archive holds the time at which it was written, so only its configuration is compared. */
    private static byte[] firstEntry(byte[] zip) throws IOException {
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(zip))) {
            in.getNextEntry();
            return in.readAllBytes();
        }
    }
}
