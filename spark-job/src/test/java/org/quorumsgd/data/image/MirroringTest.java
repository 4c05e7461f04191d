package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.platform.io.HadoopFiles;

final class MirroringTest {
    @TempDir
    private Path directory;

    /** Arrows point left or right, or else up or down. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void arrowsMayBeMirroredOnlyIfTheyAreUpright(boolean areUpright) throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            int side = i % 2 == 0 ? -6 : 6;
            int x = 10 + random.nextInt(5);
            int y = 10 + random.nextInt(5);
            int[] along = {x + side, x - side, x - side};
            int[] across = {y, y - 7, y + 7};
            BufferedImage image = new BufferedImage(24, 24, BufferedImage.TYPE_INT_RGB);
            Graphics2D pen = image.createGraphics();
            pen.setColor(new Color(100 + random.nextInt(150), 100 + random.nextInt(150), 200));
            pen.fillPolygon(areUpright ? across : along, areUpright ? along : across, 3);
            Path folder = Files.createDirectories(directory.resolve("side" + i % 2));
            ImageIO.write(image, "png", folder.resolve(i + ".png").toFile());
        }
        DataSettings settings =
                DataSettings.of(ConfigurationLoader.fromText("data.path = \"" + directory + "\"", "", List.of()));

        assertThat(ImageSurvey.of(settings, HadoopFiles.ofClassPath()).mayBeMirrored())
                .isEqualTo(areUpright);
    }
}
