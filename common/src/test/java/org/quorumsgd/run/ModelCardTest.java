package org.quorumsgd.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ModelCardTest {
    private static final ModelCard CARD = ModelCard.ofImages(
            "model.pt",
            List.of(3, 32, 32),
            List.of(0.1f, 1 / 3f, 7f),
            List.of(1f, 2f, 6.0065603f),
            List.of("0", "1", "2"));

    /** The first version's file: later versions read it. */
    private static final String VERSION_1 = """
            {
              "version" : 1,
              "file" : "model.pt",
              "input" : [ 3, 32, 32 ],
              "mean" : [ 0.1, 0.33333334, 7.0 ],
              "standard_deviation" : [ 1.0, 2.0, 6.0065603 ],
              "classes" : [ "0", "1", "2" ]
            }
            """;

    @Test
    void everyNumberComesBackToTheBit() {
        assertThat(new String(CARD.toJson(), UTF_8)).isEqualTo(VERSION_1.replace(": 1,", ": 3,"));
        assertThat(ModelCard.fromJson("model.json", VERSION_1.getBytes(UTF_8))).isEqualTo(CARD);
    }

    @Test
    void everyProblemIsALineWithItsValue() {
        String broken = VERSION_1
                .replace("model.pt", "../model.pt")
                .replace("32, 32", "32, 0")
                .replace("7.0", "\"NaN\"")
                .replace("2.0", "0.0")
                .replace("\"0\", \"1\", \"2\"", "\"0\"");
        assertThatThrownBy(() -> ModelCard.fromJson("model.json", broken.getBytes(UTF_8)))
                .hasMessageContaining("Invalid file in model.json: ../model.pt (expected the name of a file beside it)")
                .hasMessageContaining("Invalid input in model.json: [3, 32, 0] (expected three extents of at least 1)")
                .hasMessageContaining("Invalid mean in model.json: [0.1, 0.33333334, NaN] (expected finite numbers)")
                .hasMessageContaining("Invalid standard_deviation in model.json: [1.0, 0.0, 6.0065603]")
                .hasMessageContaining("Invalid classes in model.json: [0] (expected at least 2 names, or none)");
    }

    @Test
    void ofOlderRunsItIsWhatTheirSafetensorsTell() throws IOException {
        Map<String, String> metadata = Map.of(
                "format", "pt",
                "input", "[3, 32, 32]",
                "mean", "[0.1, 0.33333334, 7.0]",
                "standard_deviation", "[1.0, 2.0, 6.0065603]");
        assertThat(fromSafetensors(metadata)).isEqualTo(CARD);
        assertThatThrownBy(() -> fromSafetensors(Map.of("format", "pt")))
                .hasMessageStartingWith("Invalid input in quorum.safetensors: null");
        assertThatThrownBy(() -> ModelCard.fromSafetensors(
                        "quorum.safetensors", new ByteArrayInputStream("no header".getBytes(UTF_8)), "model.zip", 3))
                .hasMessageStartingWith("Invalid quorum.safetensors: a header of ");
    }

    private static ModelCard fromSafetensors(Map<String, String> metadata) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        Safetensors.write(file, List.of(), metadata, new float[0]);
        return ModelCard.fromSafetensors(
                "quorum.safetensors", new ByteArrayInputStream(file.toByteArray()), "model.pt", 3);
    }
}
