package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorumsgd.data.image.ExampleFiles.expectedRows;
import static org.quorumsgd.data.image.ExampleFiles.problemsOf;
import static org.quorumsgd.data.image.ExampleFiles.rows;
import static org.quorumsgd.data.image.ExampleFiles.writeParquet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.io.api.Binary;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.config.PixelOrder;
import org.quorumsgd.platform.io.HadoopFiles;

/** The same images in the tables that Spark, Hugging Face and notebooks write. */
final class TableFormsTest {
    private static final int COUNT = 30;
    private static final int[] SOME = {0, 7, 11, 29};
    private static final String LABEL = "required int32 label;";
    private static final ImageShape COLOUR = new ImageShape(3, 4, 5);

    @TempDir
    private Path directory;

    private static byte[] pixels(int row) {
        return ExampleFiles.pixels(row, COLOUR.pixels());
    }

    private static List<String> expected() {
        return expectedRows(row -> Arrays.toString(pixels(row)), SOME);
    }

    private ImageDataSet open(ImageExtents extents, Optional<PixelOrder> order) {
        String table = directory.resolve("t.parquet").toString();
        return ImageDataSets.open(
                new DataSettings(
                        DataFormat.PARQUET,
                        table,
                        table,
                        Optional.empty(),
                        extents,
                        "image",
                        "label",
                        order,
                        0,
                        Decoding.VIEWER),
                HadoopFiles.ofClassPath());
    }

    private ImageSource openPictures() {
        return open(ImageExtents.AS_STORED, Optional.empty()).train();
    }

    private void write(String columns, ExampleFiles.RowFiller filler) {
        writeParquet(directory.resolve("t.parquet"), "message m { " + columns + " }", COUNT, filler);
    }

    private static void label(Group group, int row) {
        group.add("label", row % 10);
    }

    private static Binary png(int row) {
        return Binary.fromConstantByteArray(Pictures.colour(4, 5, pixels(row), "png"));
    }

    @Test
    void imageFilesInAColumn() {
        write("required binary image; " + LABEL, (row, group) -> {
            group.add("image", png(row));
            label(group, row);
        });
        assertThat(openPictures().shape()).isEqualTo(COLOUR);
        assertThat(rows(openPictures(), SOME)).isEqualTo(expected());
    }

    @Test
    void huggingFacesBytesAndPath() {
        write(
                "optional group image { optional binary bytes; optional binary path (STRING); } " + LABEL,
                (row, group) -> {
                    group.addGroup("image").append("bytes", png(row)).append("path", row + ".png");
                    label(group, row);
                });
        assertThat(rows(openPictures(), SOME)).isEqualTo(expected());
    }

    /** Which keeps blue first, as OpenCV does. */
    @Test
    void sparksImageSource() {
        write(
                "optional group image { optional binary origin (STRING); optional int32 height; optional int32 width;"
                        + " optional int32 nChannels; optional int32 mode; optional binary data; } " + LABEL,
                (row, group) -> {
                    byte[] data = new byte[60];
                    for (int i = 0; i < 60; i++) {
                        data[i] = pixels(row)[(2 - i % 3) * 20 + i / 3];
                    }
                    group.addGroup("image")
                            .append("origin", "file:/" + row)
                            .append("height", 4)
                            .append("width", 5)
                            .append("nChannels", 3)
                            .append("mode", 16)
                            .append("data", Binary.fromConstantByteArray(data));
                    label(group, row);
                });
        assertThat(rows(openPictures(), SOME)).isEqualTo(expected());
    }

    @Test
    void nestedListsOfIntegers() {
        write("repeated group image (LIST) { repeated int32 array; } " + LABEL, (row, group) -> {
            for (int line = 0; line < 12; line++) {
                Group list = group.addGroup("image");
                for (int i = 0; i < 5; i++) {
                    list.add("array", pixels(row)[line * 5 + i] & 0xff);
                }
            }
            label(group, row);
        });
        ImageSource table = open(new ImageExtents(3, 4, 5), Optional.empty()).train();
        assertThat(rows(table, SOME))
                .isEqualTo(expectedRows(
                        row -> {
                            float[] floats = new float[60];
                            for (int i = 0; i < 60; i++) {
                                floats[i] = pixels(row)[i] & 0xff;
                            }
                            return Arrays.toString(floats);
                        },
                        SOME));
    }

    @Test
    void denseAndSparseVectorsOfSparkMl() {
        String list = "optional group %s (LIST) { repeated group list { required %s element; } } ";
        write(
                "optional group image { required int32 type; optional int32 size; " + list.formatted("indices", "int32")
                        + list.formatted("values", "double") + "} " + LABEL,
                (row, group) -> {
                    Group vector = group.addGroup("image").append("type", row % 2);
                    Group values = vector.addGroup("values");
                    if (row % 2 == 1) {
                        DoubleStream.of(row, 0, 0, 0)
                                .forEach(value -> values.addGroup("list").append("element", value));
                    } else {
                        Group indices = vector.append("size", 4).addGroup("indices");
                        if (row > 0) {
                            indices.addGroup("list").append("element", 2);
                            values.addGroup("list").append("element", (double) row);
                        }
                    }
                    label(group, row);
                });
        assertThat(rows(open(new ImageExtents(1, 2, 2), Optional.empty()).train(), 0, 7, 12))
                .containsExactly("0:0:[0.0, 0.0, 0.0, 0.0]", "7:7:[7.0, 0.0, 0.0, 0.0]", "12:2:[0.0, 0.0, 12.0, 0.0]");
    }

    @Test
    void channelsLast() {
        write("required binary image; " + LABEL, (row, group) -> {
            byte[] last = new byte[60];
            for (int i = 0; i < 60; i++) {
                last[i] = pixels(row)[i % 3 * 20 + i / 3];
            }
            group.add("image", Binary.fromConstantByteArray(last));
            label(group, row);
        });
        ImageExtents extents = new ImageExtents(3, 4, 5);
        assertThat(rows(open(extents, Optional.of(PixelOrder.CHANNEL_LAST)).train(), SOME))
                .isEqualTo(expected());
    }

    /** A bright disc before a dark ground, with a little noise; its channels differ. */
    private static byte[] scene(int row, boolean isLast) {
        byte[] pixels = new byte[3 * 16 * 16];
        for (int i = 0; i < 256; i++) {
            int x = i % 16 - 5 - row % 6;
            int y = i / 16 - 8;
            for (int channel = 0; channel < 3; channel++) {
                int value = (x * x + y * y < 25 ? 200 - 30 * channel : 40 + 20 * channel) + (31 * row + 17 * i) % 11;
                pixels[isLast ? 3 * i + channel : 256 * channel + i] = (byte) value;
            }
        }
        return pixels;
    }

    @Test
    void pixelsThatLookLikeChannelsLastAreNotTakenForChannelsFirst() {
        for (boolean isLast : new boolean[] {false, true}) {
            directory.resolve("t.parquet").toFile().delete();
            directory.resolve(".t.parquet.crc").toFile().delete();
            write("required binary image; " + LABEL, (row, group) -> {
                group.add("image", Binary.fromConstantByteArray(scene(row, isLast)));
                label(group, row);
            });
            ImageDataSet dataSet = open(new ImageExtents(3, 16, 16), Optional.empty());
            SplitSettings split = SplitSettings.of(org.quorumsgd.config.Configuration.defaults());
            assertThat(dataSet.doubts(split, true)).isEmpty();
            assertThat(dataSet.doubts(split, false))
                    .hasSize(isLast ? 1 : 0)
                    .allSatisfy(line ->
                            assertThat(line).startsWith("Invalid data.pixel-order: null (expected channel-last"));
        }
    }

    @Test
    void labelsAsNamesNumbersInTextAndFromOne() throws IOException {
        String image = "required binary image; ";
        write(
                image + "required binary label (STRING);",
                (row, group) -> group.append("image", png(row))
                        .append("label", List.of("two", "one", "three").get(row % 3)));
        assertThat(openPictures().labels().all()).containsExactly("one", "three", "two");
        assertThat(rows(openPictures(), 0, 1, 2))
                .extracting(row -> row.split(":")[1])
                .containsExactly("2", "0", "1");

        Files.delete(directory.resolve("t.parquet"));
        write(
                image + "required binary label (STRING);",
                (row, group) -> group.append("image", png(row)).append("label", Integer.toString(row % 10)));
        assertThat(rows(openPictures(), SOME)).isEqualTo(expected());

        Files.delete(directory.resolve("t.parquet"));
        write(
                image + "required double label;",
                (row, group) -> group.append("image", png(row)).append("label", row % 10 + 1.0));
        assertThat(openPictures().labels().labels()).isEqualTo("1 to 10");
        assertThat(rows(openPictures(), SOME)).isEqualTo(expected());
    }

    @Test
    void picturesOfSeveralSizesAreResizedWhereThatIsAskedFor() {
        write("required binary image; " + LABEL, (row, group) -> {
            int side = row == 3 ? 8 : 4;
            byte[] flat = new byte[side * side];
            Arrays.fill(flat, (byte) (100 + row));
            group.add("image", Binary.fromConstantByteArray(Pictures.grey(side, side, flat)));
            label(group, row);
        });
        assertThat(problemsOf(openPictures()::verify))
                .containsExactly("Invalid image 3 in file:" + directory.resolve("t.parquet")
                        + ": 8 x 8 pixels (expected 4 x 4 as the first image; data.height and data.width resize all)");
        ImageSource resized = open(new ImageExtents(3, 2, 2), Optional.empty()).train();
        assertThat(rows(resized, 3)).containsExactly("3:3:[" + "103, ".repeat(11) + "103]");
    }
}
