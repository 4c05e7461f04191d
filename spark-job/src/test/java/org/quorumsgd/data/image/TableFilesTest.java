package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorumsgd.data.image.ExampleFiles.problemsOf;
import static org.quorumsgd.data.image.ExampleFiles.writeParquet;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.parquet.io.api.Binary;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.io.HadoopFiles;

/** Which of a directory's files are a split of a table, and which are not. */
final class TableFilesTest {
    private static final String COMMIT = "_delta_log/0000000000000000000%d.json";

    @TempDir
    private Path directory;

    private final TableFiles tables = new TableFiles(HadoopFiles.ofClassPath());

    private void files(String... names) {
        for (String name : names) {
            Pictures.write(directory.resolve(name), new byte[0]);
        }
    }

    private void text(String name, String content) {
        Pictures.write(directory.resolve(name), content.getBytes(StandardCharsets.UTF_8));
    }

    private List<String> of(String path, NamedSplit split) {
        return tables.of(directory + path, split).stream()
                .map(file -> file.name().substring(("file:" + directory + "/").length()))
                .toList();
    }

    @Test
    void foldersOfPartitionsBelongToTheTableAndOthersDoNot() {
        files("day=1/part-0.parquet", "day=2/hour=3/part-0.parquet", "_temporary/part-9.parquet", "old/part-8.parquet");
        assertThat(of("", NamedSplit.TRAIN)).containsExactly("day=1/part-0.parquet", "day=2/hour=3/part-0.parquet");
    }

    @Test
    void splitsInOneDirectoryAreToldByTheirNames() {
        files("train-00000-of-00002.parquet", "train-00001-of-00002.parquet", "test-00000-of-00001.parquet");
        assertThat(tables.hasTest(directory.toString())).isTrue();
        assertThat(of("", NamedSplit.TRAIN))
                .containsExactly("train-00000-of-00002.parquet", "train-00001-of-00002.parquet");
        assertThat(of("", NamedSplit.TEST)).containsExactly("test-00000-of-00001.parquet");
        assertThat(of("/train-*1-of*.parquet", NamedSplit.TEST)).containsExactly("train-00001-of-00002.parquet");
    }

    @Test
    void splitsInFoldersAreToldByTheirNames() {
        files("train/part-0.parquet", "test/part-0.parquet", "validation/part-0.parquet");
        assertThat(of("", NamedSplit.TRAIN)).containsExactly("train/part-0.parquet");
        assertThat(of("", NamedSplit.TEST)).containsExactly("test/part-0.parquet");
    }

    @Test
    void testFilesBesideFilesWithoutASplitAreNotTrainedOn() {
        files("part-0.parquet", "test.parquet");
        assertThat(problemsOf(() -> of("", NamedSplit.TRAIN)))
                .containsExactly(
                        "Invalid data directory: file:" + directory + " (expected files of one split, or names that"
                                + " begin with train and test; a pattern such as file:" + directory
                                + "/part-*.parquet takes some of them)");
        assertThat(of("/part-*.parquet", NamedSplit.TRAIN)).containsExactly("part-0.parquet");
    }

    @Test
    void aPatternWithoutFilesIsNamed() {
        assertThat(problemsOf(() -> of("/part-*.parquet", NamedSplit.TRAIN)))
                .containsExactly(
                        "Invalid data path: " + directory + "/part-*.parquet (expected a pattern that files match)");
    }

    @Test
    void aDeltaTableHasTheFilesThatItsLogLeaves() {
        files("a.parquet", "b.parquet", "day=1 2/c.parquet", "never-committed.parquet");
        text(COMMIT.formatted(0), """
                {"protocol":{"minReaderVersion":1,"minWriterVersion":2}}
                {"add":{"path":"a.parquet"}}
                {"add":{"path":"b.parquet"}}
                """);
        text(COMMIT.formatted(1), """
                {"remove":{"path":"a.parquet"}}
                {"add":{"path":"day=1%202/c.parquet"}}
                """);
        assertThat(of("", NamedSplit.TRAIN)).containsExactly("b.parquet", "day=1 2/c.parquet");
        assertThat(problemsOf(() -> of("/day=1 2", NamedSplit.TRAIN)))
                .singleElement()
                .asString()
                .contains("a folder of the Delta table")
                .endsWith("(expected plain Parquet files; data.format = table reads it with the jar of that format)");
    }

    @Test
    void tablesThatTakeMoreThanAListOfFilesAreRefused() {
        files("delta/a.parquet", "later/a.parquet", "hudi/a.parquet", "hudi/.hoodie/hoodie.properties");
        files("iceberg/data/a.parquet", "iceberg/metadata/v1.metadata.json");
        text(
                "delta/" + COMMIT.formatted(0),
                "{\"protocol\":{\"minReaderVersion\":3}}\n{\"add\":{\"path\":\"a.parquet\"}}");
        text("later/" + COMMIT.formatted(7), "{\"add\":{\"path\":\"a.parquet\"}}");
        for (String table : List.of("/delta", "/later", "/hudi", "/iceberg", "/iceberg/data")) {
            assertThat(problemsOf(() -> of(table, NamedSplit.TRAIN)))
                    .singleElement()
                    .asString()
                    .startsWith("Invalid data directory: file:" + directory)
                    .endsWith(
                            "(expected plain Parquet files; data.format = table reads it with the jar of that format)");
        }
    }

    @Test
    void theFolderGivesTheLabelThatNoColumnHas() {
        for (int label = 0; label < 3; label++) {
            Pictures.write(directory.resolve("label=" + label + "/x"), new byte[0]);
            byte[] pixels = ExampleFiles.pixels(label, 4);
            writeParquet(
                    directory.resolve("label=" + label + "/part-0.parquet"),
                    "message m { required binary image; }",
                    2,
                    (row, group) -> group.add("image", Binary.fromConstantByteArray(pixels)));
        }
        DataSettings settings = DataSettings.parquet(
                directory.toString(), directory.toString(), 3, new ImageShape(1, 2, 2), "image", "label");
        ImageDataSet dataSet = ImageDataSets.open(settings, HadoopFiles.ofClassPath());
        assertThat(ExampleFiles.rows(dataSet.train(), 0, 1, 2, 5))
                .extracting(row -> row.split(":")[1])
                .containsExactly("0", "0", "1", "2");
        assertThat(dataSet.warnings())
                .containsExactly(
                        "test images are training images: file:" + directory + "/label=0/part-0.parquet is in both");
    }

    @Test
    void thePartitionOfNullLabelsIsNoClass() {
        for (String label : List.of("cat", "dog", "__HIVE_DEFAULT_PARTITION__")) {
            Pictures.write(directory.resolve("label=" + label + "/x"), new byte[0]);
            writeParquet(
                    directory.resolve("label=" + label + "/part-0.parquet"),
                    "message m { required binary image; }",
                    2,
                    (row, group) -> group.add("image", Binary.fromConstantByteArray(new byte[4])));
        }
        DataSettings settings = DataSettings.parquet(
                directory.toString(), directory.toString(), 3, new ImageShape(1, 2, 2), "image", "label");
        assertThat(ExampleFiles.problemsOf(() -> ImageDataSets.open(settings, HadoopFiles.ofClassPath())))
                .containsOnly(
                        "Invalid label 0 in file:" + directory
                                + "/label=__HIVE_DEFAULT_PARTITION__/part-0.parquet: null (expected one of cat, dog; 2 have none)");
    }

    @Test
    void aLimitThatLeavesOutLabelsOfASortedTableIsDoubtful() {
        writeParquet(
                directory.resolve("t.parquet"),
                "message m { required binary image; required int32 label; }",
                40,
                (row, group) -> group.append("image", Binary.fromConstantByteArray(new byte[4]))
                        .append("label", row / 10));
        String table = directory.resolve("t.parquet").toString();
        ImageDataSet dataSet = ImageDataSets.open(
                DataSettings.parquet(table, table, 4, new ImageShape(1, 2, 2), "image", "label"),
                HadoopFiles.ofClassPath());
        assertThat(dataSet.doubts(split(31, "first"), false)).isEmpty();
        assertThat(dataSet.doubts(split(20, "random"), false)).isEmpty();
        assertThat(dataSet.doubts(split(20, "first"), false))
                .containsExactly("Invalid data.train-limit: 20 (expected images of all 4 classes; file:" + table
                        + " is sorted by label, and 2 labels come later: data.train-draw = random takes some of all)");
    }

    private static SplitSettings split(int limit, String draw) {
        return SplitSettings.of(org.quorumsgd.config.ConfigurationLoader.fromText(
                "data { train-limit = " + limit + ", train-draw = " + draw + " }", "test", List.of()));
    }
}
