package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorumsgd.data.image.ExampleFiles.gzip;
import static org.quorumsgd.data.image.ExampleFiles.idxImages;
import static org.quorumsgd.data.image.ExampleFiles.idxLabels;
import static org.quorumsgd.data.image.ExampleFiles.problemsOf;
import static org.quorumsgd.data.image.ExampleFiles.rows;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.HadoopFiles;

/** Data sets as they come from where they are offered, with no more said than where they are. */
final class DownloadedFilesTest {
    @TempDir
    private Path directory;

    private ImageDataSet open(Path path, String... settings) {
        return ImageDataSets.open(
                DataSettings.of(ConfigurationLoader.fromText(
                        "data.path = \"" + path + "\"\n" + String.join("\n", settings), "test", List.of())),
                HadoopFiles.ofClassPath());
    }

    private void write(String name, byte[] content) {
        Pictures.write(directory.resolve(name), content);
    }

    private static String pixels(int row, int count) {
        return Arrays.toString(ExampleFiles.pixels(row, count));
    }

    /** Two classes of 3 and 2 images in training, of 1 each in test. */
    private void writeFolders(String root) {
        for (String image : List.of("train/cat/0", "train/cat/1", "train/cat/2", "train/dog/3", "train/dog/4")) {
            write(root + image + ".png", Pictures.grey(2, 3, ExampleFiles.pixels(image.charAt(10) - '0', 6)));
        }
        write(root + "test/cat/5.png", Pictures.grey(2, 3, ExampleFiles.pixels(5, 6)));
        write(root + "test/dog/6.png", Pictures.grey(2, 3, ExampleFiles.pixels(6, 6)));
        write(root + "train/cat/notes.txt", new byte[3]);
    }

    private static void assertFolders(ImageDataSet dataSet) {
        assertThat(dataSet.train().labels().all()).containsExactly("cat", "dog");
        assertThat(dataSet.shape()).isEqualTo(new ImageShape(1, 2, 3));
        assertThat(rows(dataSet.train(), 0, 1, 2, 3, 4))
                .containsExactly(
                        "0:0:" + pixels(0, 6),
                        "1:1:" + pixels(3, 6),
                        "2:0:" + pixels(1, 6),
                        "3:1:" + pixels(4, 6),
                        "4:0:" + pixels(2, 6));
        assertThat(rows(dataSet.test(), 0, 1)).containsExactly("0:0:" + pixels(5, 6), "1:1:" + pixels(6, 6));
    }

    @Test
    void foldersOfImages() {
        writeFolders("");
        assertFolders(open(directory));
        assertFolders(open(directory.resolve("train"), "data.test-path = \"" + directory.resolve("test") + "\""));
        assertThat(problemsOf(() -> open(directory.resolve("train"), "data.test-fraction = 0")))
                .containsExactly("Invalid data.test-fraction: 0.0 (expected some of 5 images for test and some for"
                        + " training, or data.test-path)");
    }

    @Test
    void aPartOfTheOnlyImagesIsKeptForTest() {
        writeFolders("");
        ImageDataSet dataSet = open(directory.resolve("train"), "data.test-fraction = 0.4");
        assertThat(dataSet.test().size()).isEqualTo(2);
        List<String> all = new ArrayList<>(pixelsOf(dataSet.train()));
        all.addAll(pixelsOf(dataSet.test()));
        assertThat(all).hasSize(5).doesNotHaveDuplicates();
        assertThat(pixelsOf(open(directory.resolve("train"), "data.test-fraction = 0.4")
                        .test()))
                .isEqualTo(pixelsOf(dataSet.test()));
        assertThat(dataSet.warnings())
                .singleElement()
                .asString()
                .endsWith("left out, not PNG, JPEG, GIF, BMP, WebP or TIFF: cat/notes.txt");
    }

    /** Label and pixels of every image. */
    private static List<String> pixelsOf(ImageSource source) {
        return rows(source, IntStream.range(0, source.size()).toArray()).stream()
                .map(row -> row.substring(row.indexOf(':')))
                .toList();
    }

    @Test
    void anImageThatCannotBeReadIsNamed() {
        writeFolders("");
        write("train/dog/5.png", "no image".getBytes(java.nio.charset.StandardCharsets.UTF_8));
        assertThat(problemsOf(open(directory)::verify))
                .containsExactly(
                        "Invalid image file:" + directory
                                + "/train/dog/5.png: an unknown format (expected an intact PNG, JPEG, GIF, BMP, WebP or TIFF file)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"animals/", ""})
    void archivesOfFolders(String top) throws IOException {
        writeFolders("in/" + top);
        Path root = directory.resolve("in");
        List<Path> files;
        try (Stream<Path> walk = Files.walk(root)) {
            files = walk.filter(Files::isRegularFile).sorted().toList();
        }
        Path zip = directory.resolve("animals.zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            for (Path file : files) {
                out.putNextEntry(new ZipEntry(root.relativize(file).toString()));
                Files.copy(file, out);
            }
        }
        Path tar = directory.resolve("animals.tar.gz");
        try (OutputStream packed = new GZIPOutputStream(Files.newOutputStream(tar));
                TarArchiveOutputStream out = new TarArchiveOutputStream(packed)) {
            for (Path file : files) {
                out.putArchiveEntry(
                        new TarArchiveEntry(file, root.relativize(file).toString()));
                Files.copy(file, out);
                out.closeArchiveEntry();
            }
        }
        for (Path archive : List.of(zip, tar)) {
            ImageDataSet dataSet = open(archive);
            assertFolders(dataSet);
            assertThat(dataSet.name()).isEqualTo(archive.getFileName().toString());
            assertThat(dataSet.files())
                    .extracting(DataFile::name)
                    .containsExactly("file:" + archive + "!/" + top + "train", "file:" + archive + "!/" + top + "test");
            assertThat(FoundImages.at(HadoopFiles.ofClassPath(), archive.toString(), "label", List.of("cat", "dog"))
                            .groups())
                    .singleElement()
                    .satisfies(found -> {
                        assertThat(found.labels()).hasSize(7);
                        assertThat(found.folder().content(found.files().get(0))).isNotEmpty();
                        assertThat(found.folder().path(found.files().get(0)))
                                .isEqualTo("file:" + archive + "!/" + top + "test/cat/5.png");
                    });
        }
    }

    @Test
    void anArchiveWritesNothingBesideItsOwnFolder() throws IOException {
        Path zip = directory.resolve("evil.zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            out.putNextEntry(new ZipEntry("../../evil.png"));
        }
        assertThat(problemsOf(() -> open(zip)))
                .containsExactly(
                        "Invalid name in file:" + zip + ": ../../evil.png (expected names inside the archive)");
    }

    @Test
    void emnistsNamesAndLabelsFromOne() {
        for (String set : List.of("emnist-letters-", "emnist-digits-")) {
            boolean isLetters = set.contains("letters");
            for (String split : List.of("train", "test")) {
                byte[] labels = idxLabels(30);
                for (int i = 8; i < labels.length && isLetters; i++) {
                    labels[i]++;
                }
                write(set + split + "-images-idx3-ubyte.gz", gzip(idxImages(30, 4, 3)));
                write(set + split + "-labels-idx1-ubyte.gz", gzip(labels));
            }
        }
        assertThat(problemsOf(() -> open(directory)))
                .first()
                .asString()
                .contains("emnist-digits-train-images-idx3-ubyte.gz beside emnist-letters-train-images-idx3-ubyte.gz");
        ImageSource letters = open(directory.resolve("emnist-letters-*")).train();
        assertThat(letters.labels().labels()).isEqualTo("1 to 10");
        assertThat(rows(letters, 3, 9, 10))
                .containsExactly("3:3:" + pixels(3, 12), "9:9:" + pixels(9, 12), "10:0:" + pixels(10, 12));
        assertThat(rows(open(directory.resolve("emnist-digits-*")).train(), 3)).containsExactly("3:3:" + pixels(3, 12));
    }

    @Test
    void idxFilesOfFloatsAndOfColours() {
        ByteBuffer floats = ByteBuffer.allocate(16 + 10 * 4 * 4);
        floats.putInt(0xd03).putInt(10).putInt(2).putInt(2);
        ByteBuffer colours = ByteBuffer.allocate(20 + 10 * 12);
        colours.putInt(0x804).putInt(10).putInt(2).putInt(2).putInt(3);
        for (int i = 0; i < 40; i++) {
            floats.putFloat(i / 8f);
            colours.put((byte) (3 * i)).put((byte) (3 * i + 1)).put((byte) (3 * i + 2));
        }
        for (String split : List.of("train", "t10k")) {
            write("floats/" + split + "-images-idx3-float", floats.array());
            write("floats/" + split + "-labels-idx1-ubyte", idxLabels(10));
            write("colours/" + split + "-images-idx4-ubyte", colours.array());
            write("colours/" + split + "-labels-idx1-ubyte", idxLabels(10));
        }
        assertThat(rows(open(directory.resolve("floats")).train(), 2)).containsExactly("2:2:[1.0, 1.125, 1.25, 1.375]");
        ImageSource inColour = open(directory.resolve("colours")).train();
        assertThat(inColour.shape()).isEqualTo(new ImageShape(3, 2, 2));
        assertThat(rows(inColour, 1)).containsExactly("1:1:[12, 15, 18, 21, 13, 16, 19, 22, 14, 17, 20, 23]");
    }

    @Test
    void someBatchesOfCifar10AndBothLabelsOfCifar100() {
        write("ten/data_batch_2.bin", ExampleFiles.cifar(2));
        write("ten/data_batch_4.bin", ExampleFiles.cifar(3));
        write("ten/test_batch.bin", ExampleFiles.cifar(1));
        assertThat(open(directory.resolve("ten")).train().size()).isEqualTo(5);

        byte[] record = new byte[2 * 3074];
        record[3074] = 19;
        record[3075] = 99;
        record[3076] = 7;
        write("hundred/train.bin", record);
        write("hundred/test.bin", record);
        ImageDataSet fine = open(directory.resolve("hundred"));
        assertThat(fine.classes()).isEqualTo(100);
        assertThat(rows(fine.train(), 1)).singleElement().asString().startsWith("1:99:[7, 0, ");
        ImageDataSet coarse = open(directory.resolve("hundred"), "data.classes = 20");
        assertThat(rows(coarse.train(), 1)).singleElement().asString().startsWith("1:19:[7, 0, ");
    }

    @Test
    void colourAndGreyAreNotMixedUnasked() {
        write("train/a/0.png", Pictures.grey(2, 2, new byte[4]));
        write("train/b/1.png", Pictures.colour(2, 2, ExampleFiles.pixels(1, 12), "png"));
        write("test/a/0.png", Pictures.grey(2, 2, new byte[4]));
        assertThat(problemsOf(open(directory)::verify))
                .containsExactly(
                        "Invalid image file:" + directory + "/train/b/1.png: in colour (expected grey as the first"
                                + " image; data.channels = 1 or 3 converts all)");
        assertThat(rows(open(directory, "data.channels = 3").train(), 1)).containsExactly("1:1:" + pixels(1, 12));
        assertThat(open(directory, "data.channels = 1").train().shape()).isEqualTo(new ImageShape(1, 2, 2));
        assertThat(Optional.of(rows(open(directory, "data.channels = 1").train(), 1)))
                .hasValueSatisfying(
                        grey -> assertThat(grey).singleElement().asString().startsWith("1:1:[54, "));
    }
}
