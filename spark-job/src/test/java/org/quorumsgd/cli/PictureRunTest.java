package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.Summary;

/** A folder of picture files for each class, and nothing else, becomes a model by two commands. */
@Tag("native")
final class PictureRunTest {
    private static final int PICTURES = 40;

    @TempDir
    private Path directory;

    /** Bright on the left or on the right, of several sizes. */
    private void draw(String kind, int number) throws IOException {
        int width = 12 + number % 5;
        BufferedImage picture = new BufferedImage(width, 12, BufferedImage.TYPE_INT_RGB);
        for (int y = 0; y < 12; y++) {
            for (int x = 0; x < width; x++) {
                boolean bright = x < width / 2 == kind.equals("left");
                int grey = (bright ? 160 : 40) + (x * 31 + y * 17 + number * 13) % 60;
                picture.setRGB(x, y, grey * 0x010101);
            }
        }
        Path folder = Files.createDirectories(directory.resolve("pictures").resolve(kind));
        ImageIO.write(picture, "png", folder.resolve(number + ".png").toFile());
    }

    @Test
    void twoCommandsLeadFromPicturesToAModel() throws IOException {
        for (int number = 0; number < PICTURES; number++) {
            draw("left", number);
            draw("right", number);
        }
        Path file = directory.resolve("pictures.conf");
        InProcess init = InProcess.run("init", directory.resolve("pictures").toString(), "--to", file.toString());
        assertThat(init.exitCode()).as("%s", init).isZero();
        assertThat(init.out())
                .anyMatch(line -> line.matches("Training will take about .* on \\d cores? of this machine\\."));
        assertThat(file)
                .content()
                .startsWith("# Learns 2 classes from 64 images; 16 others are for the test.\n")
                .contains(
                        "preset = resnet",
                        "schedule = cosine",
                        "selection.keep = best",
                        "flip = false\ndata.erase = 0.25")
                .contains("the first has 12 x 12 pixels.\ndata.channels = 1\ndata.height = 12\ndata.width = 12");
        InProcess train = InProcess.run(
                "train", file.toString(), "--out", directory.toString(), "--run-id", "run", "--set", "epochs=15");
        assertThat(train.exitCode()).as("%s", train).isZero();
        Summary summary = new RunFiles(directory.resolve("run")).summary();
        assertThat(summary.testError()).isZero();
    }
}
