package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.ml.QuorumClassificationModel;

/**
 * A run with {@code model.batch-norm-evaluation = batch} on two folders, of dark and of bright images. Normalising a batch of one class
 * removes all that tells the classes apart, and each of two agents would get such batches by taking every other test image.
 */
@Tag("slow")
final class BatchStatisticsTest {
    private static final int SIDE = 8;
    private static final String FLAWLESS = "  error              0.0000";

    @TempDir
    private static Path directory;

    @BeforeAll
    static void drawAndTrain() throws IOException {
        for (int number = 0; number < 64; number++) {
            String split = number < 32 ? "train/" : "test/";
            draw(split + "dark/" + number + ".png", 20, number);
            draw(split + "bright/" + number + ".png", 200, number);
        }
        Files.writeString(directory.resolve("run.conf"), """
                agents = 2
                batch-size = 16
                theory.lanczos-steps = 0
                probe.every-epochs = 0
                evaluation.every-epochs = 100
                model { preset = boffi-cnn, channels = [3, 4, 5], fully-connected = 6, batch-norm-evaluation = batch }
                data.path = "%s"
                """.formatted(directory.resolve("images")));
        succeeded(train("run", "rounds=60"));
    }

    private static void draw(String name, int brightness, int number) throws IOException {
        BufferedImage image = new BufferedImage(SIDE, SIDE, BufferedImage.TYPE_BYTE_GRAY);
        for (int i = 0; i < SIDE * SIDE; i++) {
            image.getRaster().setSample(i % SIDE, i / SIDE, 0, brightness + (i * 31 + number * 13) % 41);
        }
        Path file = directory.resolve("images/" + name);
        Files.createDirectories(file.getParent());
        ImageIO.write(image, "png", file.toFile());
    }

    private static InProcess train(String run, String length, String... options) {
        return run(List.of("train", path("run.conf"), "--out", path(""), "--run-id", run, "--set", length), options);
    }

    private static List<String> score(String run, String... options) {
        return succeeded(run(List.of("score", path(run)), options));
    }

    private static InProcess run(List<String> command, String... options) {
        List<String> arguments = new ArrayList<>(command);
        arguments.addAll(List.of(options));
        return InProcess.run(arguments.toArray(String[]::new));
    }

    private static List<String> succeeded(InProcess done) {
        assertThat(done.exitCode()).as("%s", done).isZero();
        return done.out();
    }

    private static String path(String name) {
        return directory.resolve(name).toString();
    }

    @Test
    void everyAgentTestsOnBatchesOfBothClasses() throws IOException {
        assertThat(new RunFiles(directory.resolve("run")).summary().testError()).isZero();
    }

    @Test
    void newImagesOfOneClassAreScoredWithRunningStatisticsUnlessTheUserSaysOtherwise() {
        String dark = path("images/test/dark/*");
        assertThat(score("run", "--data", dark))
                .contains(FLAWLESS)
                .anyMatch(line -> line.startsWith("Note: ") && line.contains("running statistics"));
        assertThat(score("run", "--data", dark, "--set", "model.batch-norm-evaluation=batch"))
                .anyMatch(line -> line.startsWith("  error ") && !line.equals(FLAWLESS));
    }

    @Test
    void aSparkMlModelPredictsSingleImages() throws IOException {
        try (SparkSession unused = SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.host", "127.0.0.1")
                .getOrCreate()) {
            QuorumClassificationModel model = QuorumClassificationModel.load(path("run"));
            assertThat(List.of(200, 20))
                    .map(brightness -> model.predict(Vectors.dense(IntStream.range(0, SIDE * SIDE)
                            .mapToDouble(i -> brightness + i * 31 % 41)
                            .toArray())))
                    .containsExactly(0.0, 1.0);
        }
    }

    @Test
    void aRunWhoseManifestLacksTheOrderResumesInTheStoredOne() throws IOException, InterruptedException {
        RunFiles earlier = new RunFiles(directory.resolve("earlier"));
        InProcess.interruptedAfter(
                8, earlier, () -> train("earlier", "rounds=1000000", "--set=evaluation.order=stored"));
        ObjectMapper json = new ObjectMapper();
        Path file = directory.resolve("earlier/manifest.json");
        ObjectNode manifest = (ObjectNode) json.readTree(file.toFile());
        ((ObjectNode) manifest.at("/configuration/evaluation")).remove("order");
        manifest.remove("format");
        json.writeValue(file.toFile(), manifest);
        Files.deleteIfExists(directory.resolve("earlier/.manifest.json.crc"));

        String length = "rounds=" + (earlier.summary().rounds() + 30);
        succeeded(train("earlier", length, "--resume"));
        succeeded(train("stored", length, "--set=evaluation.order=stored"));

        assertThat(earlier.summary().testError()).isGreaterThan(0.25);
        assertThat(earlier.summary().testLoss())
                .isEqualTo(new RunFiles(directory.resolve("stored")).summary().testLoss());
    }
}
