package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.awt.image.BufferedImage;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Decoding;

/** Image files look as they do in a viewer. The files in pictures/ and shown/ were written by Pillow, see pictures.py. */
final class PictureDecoderTest {
    private static final int[][] QUARTERS = {{220, 30, 30}, {30, 200, 60}, {40, 60, 210}, {255, 255, 255}};

    private static Path pictures() throws URISyntaxException {
        return Path.of(Objects.requireNonNull(PictureDecoderTest.class.getResource("pictures"))
                .toURI());
    }

    static List<String> names() throws IOException, URISyntaxException {
        try (Stream<Path> files = Files.list(pictures())) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static byte[] file(String name) throws IOException, URISyntaxException {
        return Files.readAllBytes(pictures().resolve(name));
    }

    private static float[] pixels(byte[] file, Decoding decoding) throws IOException {
        Picture picture = PictureDecoder.decode(file, decoding);
        return picture.in(new ImageShape(picture.channels(), picture.height(), picture.width()));
    }

    @ParameterizedTest
    @MethodSource("names")
    void showsFourQuartersUpright(String name) throws Exception {
        Picture picture = PictureDecoder.decode(file(name), Decoding.VIEWER);
        assertThat(List.of(picture.channels(), picture.height(), picture.width()))
                .containsExactly(3, 16, 32);
        int tolerance = name.matches(".*(jpg|jpeg|lossy).*") ? 6 : 0;
        for (int quarter = 0; quarter < 4; quarter++) {
            int middle = (4 + 8 * (quarter / 2)) * 32 + 8 + 16 * (quarter % 2);
            for (int channel = 0; channel < 3; channel++) {
                assertThat((int) picture.pixels()[3 * middle + channel])
                        .as("quarter %d, channel %d", quarter, channel)
                        .isCloseTo(QUARTERS[quarter][channel], within(tolerance));
            }
        }
    }

    /** Decoders of lossy WebP round and smooth single pixels differently, so the bound is on the mean difference. */
    @ParameterizedTest
    @ValueSource(strings = {"small-frame.webp", "small-frame.gif", "smooth.webp", "one-colour.webp", "blank-fax.tif"})
    void showsWhatPillowShows(String name) throws Exception {
        Picture picture = PictureDecoder.decode(file("../shown/" + name), Decoding.VIEWER);
        Picture shown = PictureDecoder.decode(file("../shown/" + name + ".png"), Decoding.VIEWER);
        assertThat(List.of(picture.height(), picture.width())).containsExactly(shown.height(), shown.width());
        ImageShape shape = new ImageShape(3, shown.height(), shown.width());
        float[] actual = picture.in(shape);
        float[] expected = shown.in(shape);
        double difference = IntStream.range(0, actual.length)
                .mapToDouble(i -> Math.abs(actual[i] - expected[i]))
                .sum();
        assertThat(difference / actual.length).isLessThanOrEqualTo(name.equals("smooth.webp") ? 1 : 0);
    }

    @Test
    void rejectsACanvasThatNoSuchFileCouldFill() throws Exception {
        byte[] gif = file("transparent.gif");
        Arrays.fill(gif, 6, 10, (byte) 0xff);
        assertThatThrownBy(() -> PictureDecoder.decode(gif, Decoding.VIEWER))
                .hasMessage("65535 x 65535 pixels in " + gif.length + " bytes");
    }

    /** The PNG and WebP files keep their EXIF data at the end, so a shorter cut would lose no pixel. */
    @ParameterizedTest
    @MethodSource("names")
    void rejectsAFileThatEndsEarly(String name) throws Exception {
        byte[] whole = file(name);
        byte[] cut = Arrays.copyOf(whole, name.endsWith("jpg") ? whole.length - 10 : whole.length * 6 / 10);
        assertThatThrownBy(() -> PictureDecoder.decode(cut, Decoding.VIEWER)).isInstanceOf(IOException.class);
    }

    @Test
    void turnsAPngWithTheExifPreambleOfJpegOrWithoutItsLastChunk() throws Exception {
        byte[] png = file("orientation-6.png");
        int name = new String(png, StandardCharsets.ISO_8859_1).indexOf("eXIf");
        byte[] withPreamble = ByteBuffer.allocate(png.length + 6)
                .put(png, 0, name + 4)
                .put("Exif\0\0".getBytes(StandardCharsets.ISO_8859_1))
                .put(png, name + 4, png.length - name - 4)
                .putInt(name - 4, ByteBuffer.wrap(png).getInt(name - 4) + 6)
                .array();
        assertThat(Orientation.of(FileFormat.PNG, withPreamble)).isEqualTo(6);
        assertThat(Orientation.of(FileFormat.PNG, Arrays.copyOf(png, png.length - 12)))
                .isEqualTo(6);
    }

    @Test
    void keepsSixteenBits() throws IOException {
        BufferedImage image = new BufferedImage(3, 1, BufferedImage.TYPE_USHORT_GRAY);
        image.getRaster().setPixels(0, 0, 3, 1, new int[] {100, 1000, 65535});
        for (String format : List.of("png", "tiff")) {
            assertThat(pixels(Pictures.file(image, format), Decoding.VIEWER))
                    .containsExactly(new float[] {100 / 257f, 1000 / 257f, 255}, within(1e-5f));
        }
        assertThat(pixels(Pictures.file(image, "png"), Decoding.BASIC)).containsExactly(0, 3, 255);
    }

    @Test
    void laysAWhiteDrawingOnBlackAndAnyOtherOnWhite() throws IOException {
        BufferedImage image = new BufferedImage(2, 1, BufferedImage.TYPE_INT_ARGB);
        image.setRGB(0, 0, 2, 1, new int[] {0xffffffff, 0x00ffffff}, 0, 2);
        assertThat(pixels(Pictures.file(image, "png"), Decoding.VIEWER)).containsExactly(255, 0, 255, 0, 255, 0);
        image.setRGB(0, 0, 0x80000000);
        assertThat(pixels(Pictures.file(image, "png"), Decoding.VIEWER)).containsExactly(127, 255, 127, 255, 127, 255);
    }

    @Test
    void basicDecodingIgnoresOrientationAndTransparency() throws Exception {
        assertThat(PictureDecoder.decode(file("orientation-6.jpg"), Decoding.BASIC)
                        .height())
                .isEqualTo(32);
        assertThat(pixels(file("transparent.png"), Decoding.BASIC)).endsWith(0f);
    }
}
