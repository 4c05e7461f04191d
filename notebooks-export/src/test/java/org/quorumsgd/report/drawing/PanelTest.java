package org.quorumsgd.report.drawing;

import static org.assertj.core.api.Assertions.assertThat;

import java.awt.image.BufferedImage;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PanelTest {
    @ParameterizedTest
    @ValueSource(strings = {"gain=0.5, ", "unbroken"})
    void longNamesInTheLegendLeaveRoomForTheCurves(String part) {
        BufferedImage image = new BufferedImage(720, 440, BufferedImage.TYPE_INT_RGB);
        new Panel("Test loss", "round", "loss")
                .legendBeside()
                .add("one " + part.repeat(30), Panel.BLUE, new Curve(new double[] {0, 1}, new double[] {0, 1}))
                .add("two " + part.repeat(30), Panel.GREEN, new Curve(new double[] {0, 1}, new double[] {1, 0}))
                .paint(image.createGraphics(), 0, 0, image.getWidth(), image.getHeight());

        assertThat(IntStream.range(0, image.getWidth())
                        .filter(x -> IntStream.range(0, image.getHeight())
                                .anyMatch(y -> image.getRGB(x, y) == Panel.BLUE.getRGB()))
                        .count())
                .isGreaterThan(image.getWidth() / 4);
    }
}
