package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.image.Augmentation.Flip;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;

class AugmentationTest {
    private static final RandomStreams STREAMS = new RandomStreams(6);
    private static final ImageShape SHAPE = new ImageShape(2, 5, 4);

    private static UniformRandomProvider stream() {
        return STREAMS.stream(Purpose.AUGMENTATION, 1, 9);
    }

    /** Pixels 1, 2, 3, ...: none is the padding's 0. */
    private static float[] images(ImageShape shape, int count) {
        float[] images = new float[count * shape.pixels()];
        for (int j = 0; j < images.length; j++) {
            images[j] = 1 + j % shape.pixels();
        }
        return images;
    }

    private static float[] applied(Augmentation augmentation, float[] images) {
        float[] changed = images.clone();
        augmentation.apply(changed, SHAPE, stream());
        return changed;
    }

    @Test
    void imagesAreWindowsOfPaddedImagesMirroredOrNot() {
        int padding = 3;
        int count = 40;
        float[] images = images(SHAPE, count);
        float[] changed = applied(new Augmentation(padding, Flip.LEFT_RIGHT), images);
        UniformRandomProvider random = stream();
        for (int image = 0; image < count; image++) {
            int top = random.nextInt(2 * padding + 1);
            int left = random.nextInt(2 * padding + 1);
            boolean mirrored = random.nextBoolean();
            float[][][] padded = new float[2][5 + 2 * padding][4 + 2 * padding];
            for (int j = 0; j < SHAPE.pixels(); j++) {
                padded[j / 20][padding + j % 20 / 4][padding + j % 4] = images[image * SHAPE.pixels() + j];
            }
            for (int j = 0; j < SHAPE.pixels(); j++) {
                int x = mirrored ? 3 - j % 4 : j % 4;
                assertThat(changed[image * SHAPE.pixels() + j]).isEqualTo(padded[j / 20][top + j % 20 / 4][left + x]);
            }
        }
    }

    /** Chi-square of 2 x 25 cells; above 133.3 with probability 1e-9. */
    @Test
    void everyOffsetAndReflectionIsEquallyLikely() {
        int count = 100_000;
        ImageShape shape = new ImageShape(1, 7, 7);
        float[] images = images(shape, count);
        new Augmentation(2, Flip.LEFT_RIGHT).apply(images, shape, stream());
        int[] cells = new int[50];
        for (int image = 0; image < count; image++) {
            int centre = image * shape.pixels() + 24;
            int source = Math.round(images[centre]) - 1; // never of the padding
            int offset = (source / 7 - 1) * 5 + source % 7 - 1;
            cells[2 * offset + (images[centre + 1] < images[centre] ? 0 : 1)]++;
        }
        double expected = count / 50.0;
        double chiSquare = Arrays.stream(cells)
                .mapToDouble(cell -> (cell - expected) * (cell - expected) / expected)
                .sum();
        assertThat(chiSquare).isLessThan(133.3);
    }

    @Test
    void mirroringTwiceGivesTheImageBack() {
        float[] images = images(SHAPE, 20);
        Augmentation flip = new Augmentation(0, Flip.LEFT_RIGHT);
        float[] once = applied(flip, images);
        assertThat(once).isNotEqualTo(images);
        assertThat(applied(flip, once)).isEqualTo(images);
    }

    @Test
    void mirroringChangesNoOffset() {
        float[] images = images(SHAPE, 20);
        float[] plain = applied(new Augmentation(2, Flip.NONE), images);
        float[] both = applied(new Augmentation(2, Flip.LEFT_RIGHT), images);
        for (int row = 0; row < images.length; row += 4) {
            float[] expected = Arrays.copyOfRange(plain, row, row + 4);
            float[] mirrored = {expected[3], expected[2], expected[1], expected[0]};
            assertThat(Arrays.copyOfRange(both, row, row + 4)).isIn(expected, mirrored);
        }
    }

    @Test
    void noneChangesAndDrawsNothing() {
        float[] images = images(SHAPE, 3);
        Augmentation.NONE.apply(images, SHAPE, () -> {
            throw new AssertionError("drawn");
        });
        assertThat(images).isEqualTo(images(SHAPE, 3));
    }

    @Test
    void aShiftLeavesSomeOfTheImage() {
        assertThat(configured(3)).isEqualTo(new Augmentation(3, Flip.LEFT_RIGHT));
        assertThatThrownBy(() -> configured(4))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining(
                        "Invalid data.crop-padding: 4 (expected at least 0 and less than 4, the smaller side of 2 x 5 x 4)");
    }

    @Test
    void erasesOneSquareInAllChannels() {
        float[] images = new float[200 * SHAPE.pixels()];
        Arrays.fill(images, 1);
        float[] erased = applied(new Augmentation(0, Flip.NONE, 0, 0.5, List.of()), images);
        Set<Long> areas = new HashSet<>();
        for (int first = 0; first < erased.length; first += SHAPE.pixels()) {
            float[] plane = Arrays.copyOfRange(erased, first, first + 20);
            assertThat(Arrays.copyOfRange(erased, first + 20, first + 40)).isEqualTo(plane);
            areas.add(IntStream.range(0, 20).filter(i -> plane[i] == 0).count());
        }
        assertThat(areas).as("2 x 2 pixels, cut off at an edge or a corner").containsExactlyInAnyOrder(4L, 2L, 1L);
    }

    @Test
    void jitterChangesContrastAndBrightnessWithinItsBounds() {
        float[] images = new float[200 * SHAPE.pixels()];
        IntStream.range(0, 200).forEach(image -> images[image * SHAPE.pixels()] = 1);
        float[] changed = applied(new Augmentation(0, Flip.NONE, 0.2, 0, List.of()), images);
        DoubleSummaryStatistics brightness = IntStream.range(0, 200)
                .mapToDouble(image -> changed[image * 40 + 1])
                .summaryStatistics();
        DoubleSummaryStatistics contrast = IntStream.range(0, 200)
                .mapToDouble(image -> changed[image * 40] - changed[image * 40 + 1])
                .summaryStatistics();
        assertThat(new double[] {brightness.getMin(), brightness.getMax(), contrast.getMin(), contrast.getMax()})
                .containsExactly(new double[] {-0.19, 0.19, 0.81, 1.19}, within(0.0101));
    }

    @Test
    void agentsHaveStrengthsOfTheirOwn() {
        String keys =
                "agents = 2, data { crop-padding = 1, erase = 0.25, jitter = 0.1, augmentation-multipliers = [0, %d] }";
        Augmentation both = Augmentation.of(ConfigurationLoader.fromText(keys.formatted(2), "test", List.of()), SHAPE);
        assertThat(both.ofAgent(0)).isEqualTo(Augmentation.NONE);
        assertThat(both.ofAgent(1)).isEqualTo(new Augmentation(2, Flip.NONE, 0.2, 0.5, List.of()));
        assertThatThrownBy(() ->
                        Augmentation.of(ConfigurationLoader.fromText(keys.formatted(4), "test", List.of()), SHAPE))
                .hasMessageContaining("Invalid data.augmentation-multipliers: [0.0, 4.0]");
    }

    @Test
    void nothingIsChangedByDefault() {
        assertThat(Augmentation.of(ConfigurationLoader.fromText("", "test", List.of()), SHAPE))
                .isEqualTo(Augmentation.NONE);
    }

    private static Augmentation configured(int padding) {
        return Augmentation.of(
                ConfigurationLoader.fromText("data { crop-padding = " + padding + ", flip = true }", "test", List.of()),
                SHAPE);
    }
}
