package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.learning.RowOrder;
import org.quorumsgd.platform.io.HadoopFiles;

/** Which files of a folder are images, and where their labels come from. */
final class FolderLayoutTest {
    @TempDir
    private Path directory;

    /** Writes images of one pixel, whose values count from 0. */
    private void images(String... names) {
        for (int i = 0; i < names.length; i++) {
            Pictures.write(directory.resolve(names[i]), Pictures.grey(1, 1, new byte[] {(byte) i}));
        }
    }

    private void text(String name, String content) {
        Pictures.write(directory.resolve(name), content.getBytes(StandardCharsets.UTF_8));
    }

    private ImageDataSet open(String... overrides) {
        Configuration configuration = ConfigurationLoader.fromText(
                "data { test-fraction = 0.3, path = \"" + directory + "\" }", "test", List.of(overrides));
        return ImageDataSets.open(DataSettings.of(configuration), HadoopFiles.ofClassPath());
    }

    /** Returns the class of each image, in the order in which the images were written. */
    private static List<String> classesOf(ImageSource... sources) {
        Map<Byte, String> found = new TreeMap<>();
        for (ImageSource source : sources) {
            source.read(RowOrder.natural(source.size()), new RowConsumer() {
                @Override
                public void bytes(int row, int label, byte[] pixels) {
                    found.put(pixels[0], source.labels().all().get(label));
                }

                @Override
                public void floats(int row, int label, float[] pixels) {}
            });
        }
        return List.copyOf(found.values());
    }

    private List<String> classes(String... overrides) {
        ImageDataSet dataSet = open(overrides);
        return classesOf(dataSet.train(), dataSet.test());
    }

    @Test
    void takesImagesOfAnyNameAndNamesWhatItLeavesOut() {
        images(
                "a/_DSC1.JPG",
                "a/no-extension",
                "a/12:30 50%#1.jfif",
                "a/.hidden.png",
                "_b/wow!/x.txt",
                "_b/y=1.png",
                "loose.png");
        text("a/._DSC1.JPG", "an AppleDouble file");
        text("a/notes.md", "text");
        assertThat(classes()).containsExactly("a", "a", "a", "a", "_b", "_b");
        assertThat(open().warnings())
                .satisfiesExactly(
                        line -> assertThat(line).contains("without a class").endsWith(": loose.png"),
                        line -> assertThat(line).contains("not PNG").endsWith(": a/notes.md"));
    }

    @Test
    void basicDecodingFindsImagesByTheirExtensionsAlone() {
        images("a/1.png", "b/2.png", "b/3.png", "a/_4.png", "b/5");
        assertThat(classes("data.decoding=basic")).containsExactly("a", "b", "b");
    }

    @Test
    void namesABrokenLink() throws IOException {
        images("a/1.png", "b/2.png", "b/3.png");
        Files.createSymbolicLink(directory.resolve("b/4.png"), directory.resolve("nowhere"));
        assertThatThrownBy(() -> open().verify())
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("b/4.png");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "file,label\n1.png,x\n2.png,y\n3.png,x\n",
                "\uFEFFbreed;id\r\nx;1\r\ny;2\r\nx;3",
                "images/1.png,x\n./images/2.png,y\nC:\\old\\images\\3.png,x\n",
                "file,label\r1.png,x\r2.png,y\r3.png,x\r",
                "sep=|\nfile|label\n1.png|x\n2.png|y\n3.png|x\n",
                "Our pets,,\n,,\nfile,label,size\n1.png,x,5\n,,\n2.png,y,5\n3.png,x,5\nTotal,,15\n",
                "file,label\n1.png,x\nfile,label\n2.png,y\n3.png,x\n",
                "file,label,,\n1.png,x,,\n2.png,y,,check\n3.png,x,,\n",
                "file,label,age,kg\n1.png,x,>89,<3\n2.png,y,40,70\n3.png,x,50,80\n",
                "file,note,label\n1.png,\"a \\\"b\\\", c\",x\n2.png,,y\n3.png,,x\n",
                "id,filename,label\n1,2.png,y\n2,3.png,x\n3,1.png,x\n",
                ",name,size,Class\n1,3.png,5,x\n2,1.png,5,x\n3,\"2.png\",5,y\n"
            })
    void takesLabelsFromACsvFile(String labels) {
        images("images/1.png", "images/2.png", "images/3.png");
        text("labels.csv", labels);
        assertThat(classes()).containsExactly("x", "y", "x");
        assertThat(open().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "windows-1252"})
    void keepsClassesApartThatDifferInAnAccent(String encoding) {
        images("1.png", "2.png", "3.png");
        String labels = "file,label\n1.png,pêche\n2.png,pèche\n3.png,poire\n";
        Pictures.write(directory.resolve("labels.csv"), labels.getBytes(Charset.forName(encoding)));
        assertThat(classes()).containsExactly("pêche", "pèche", "poire");
    }

    @Test
    void aMissingLabelIsNoClassUnlessItIsACodeAmongOthers() {
        images("1.png", "2.png", "3.png", "4.png");
        text("labels.csv", "file,label\n1.png,x\n2.png,y\n3.png,NA\n4.png,?\n");
        assertThat(classes()).containsExactly("x", "y");
        assertThat(open().warnings()).singleElement().asString().endsWith(": 3.png, 4.png");
        text("labels.csv", "file,label\n1.png,EU\n2.png,EU\n3.png,NA\n4.png,?\n");
        assertThat(classes()).containsExactly("EU", "EU", "NA");
    }

    @Test
    void takesTheTestImagesFromAColumn() {
        images("1.png", "2.png", "3.png", "4.png", "5.png", "6.png");
        text(
                "labels.csv",
                "file,label,Split\n1.png,x,trainval\n2.png,y,val\n3.png,y,Test\n4.png,x,test\n5.png,x,test\n6.png,x,\n");
        assertThat(classesOf(open().train())).containsExactly("x", "y", "x");
        assertThat(classesOf(open().test())).containsExactly("y", "x", "x");
        assertThat(open().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileOfSplitsLeavesTheLabelsAlone(boolean inFolders) {
        if (inFolders) {
            images("x/1.png", "y/2.png", "y/3.png", "y/4.png");
        } else {
            images("1.png", "2.png", "3.png", "4.png");
            text("labels.csv", "file,label\n1.png,x\n2.png,y\n3.png,y\n4.png,y\n");
        }
        text("about.csv", "file,patient,split\n1.png,a,train\n2.png,b,train\n3.png,c,val\n4.png,c,val\n");
        assertThat(classesOf(open().train())).containsExactly("x", "y");
        assertThat(classesOf(open().test())).containsExactly("y", "y");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "file,patient,split\n1.png,a,train\n2.png,b,train\n3.png,c,test\n4.png,c,test",
                "file,split\n1.png,train\n2.png,train\n3.png,test\n4.png,test",
                "file,dataset,split\n1.png,val2017,train\n2.png,val2017,train\n3.png,val2017,test\n4.png,val2017,test"
            })
    void aFileOfSplitsMayBeNamedAfterThem(String splits) {
        images("1.png", "2.png", "3.png", "4.png");
        text("labels.csv", "file,label\n1.png,x\n2.png,y\n3.png,y\n4.png,y\n");
        text("train_test_split.csv", splits);
        assertThat(classesOf(open().train())).containsExactly("x", "y");
        assertThat(classesOf(open().test())).containsExactly("y", "y");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsOfImagesGiveTheSplitsWhereverTheLabelsAre(boolean inFolders) {
        if (inFolders) {
            images("x/1.png", "y/2.png", "y/3.png", "y/4.png");
        } else {
            images("1.png", "2.png", "3.png", "4.png");
            text("labels.csv", "file,breed\n1.png,x\n2.png,y\n3.png,y\n4.png,y\n");
        }
        text("train.csv", "file\n1.png\n2.png\n");
        text("test.csv", "file\n3.png\n4.png\n");
        assertThat(classesOf(open().train())).containsExactly("x", "y");
        assertThat(classesOf(open().test())).containsExactly("y", "y");
        assertThat(open().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"partition", "fold", "is_valid"})
    void numberedSplitsAreNotTakenForClasses(String heading) {
        images("1.png", "2.png", "3.png");
        text("attributes.csv", "file,hat,smile\n1.png,x,1\n2.png,y,1\n3.png,x,1\n");
        text("parts.csv", "file," + heading + "\n1.png,0\n2.png,0\n3.png,1\n");
        assertThatThrownBy(this::open)
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("file, hat, smile");
        assertThat(classes("data.label-column=hat")).containsExactly("x", "y", "x");
        assertThat(open("data.label-column=hat").warnings())
                .singleElement()
                .asString()
                .contains(heading, "parts.csv", "3 rows");
    }

    @Test
    void warnsOfWhatAFileOfSplitsSaysInVain() {
        images("a/1.png", "a/2.png", "b/1.png", "b/3.png", "b/4.png");
        text("meta.csv", "file,dx,split\n1.png,x,test\n2.png,y,train\n3.png,x,holdout\n4.png,y,test\n");
        assertThat(open().warnings())
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("the folders give the classes: meta.csv"),
                        line -> assertThat(line).contains("1 row ", "holdout"),
                        line -> assertThat(line).contains("1 row ", "1.png"));
    }

    @Test
    void aColumnOfSplitsNeedsNoWarningIfFoldersGiveThem() {
        images("train/x/1.png", "train/y/2.png", "val/x/3.png");
        text("about.csv", "file,is_valid\n1.png,False\n2.png,False\n3.png,True\n");
        assertThat(open().warnings()).isEmpty();
    }

    @Test
    void namesAFileWhoseLabelColumnIsUnclear() {
        images("1.png", "2.png", "3.png");
        text("cameras.csv", "file,camera\n1.png,a\n2.png,a\n3.png,b\n");
        text("meta.csv", "file,dx,age\n1.png,x,40\n2.png,y,50\n3.png,x,60\n");
        assertThat(open().warnings()).singleElement().asString().endsWith(": meta.csv");
    }

    @Test
    void aTotalIsNotTheNameOfAnImage() {
        images("1.png", "2.png", "15.png");
        text("labels.csv", "file,label,size\n1.png,x,5\n2.png,y,5\n15.png,x,5\nTotal,,15\n");
        assertThat(classes()).containsExactly("x", "y", "x");
    }

    @Test
    void theNamesOfFilesWinOverAColumnOfSplits() {
        images("1.png", "2.png", "3.png");
        text("train.csv", "file,label,split\n1.png,x,train\n2.png,y,test\n");
        text("test.csv", "file,label,split\n3.png,x,train\n");
        assertThat(classesOf(open().train())).containsExactly("x", "y");
        assertThat(classesOf(open().test())).containsExactly("x");
    }

    @Test
    void rejectsAnImageThatIsListedForTrainingAndForTheTest() {
        images("1.png", "2.png", "3.png");
        text("train.csv", "file,label\n1.png,x\n2.png,y\n");
        text("test.csv", "file,label\n2.png,y\n3.png,x\n");
        assertThatThrownBy(this::open)
                .isInstanceOf(InvalidInputException.class)
                .hasMessageEndingWith("2.png: training and test (expected one split for each image)");
    }

    @Test
    void rejectsLabelFilesThatContradictEachOther() {
        images("1.png", "2.png", "3.png");
        text("labels-old.csv", "file,label\n1.png,x\n2.png,y\n3.png,y\n");
        text("labels.csv", "file,label\n1.png,x\n2.png,y\n3.png,x\n");
        assertThatThrownBy(this::open)
                .isInstanceOf(InvalidInputException.class)
                .hasMessageEndingWith(
                        "3.png: y in labels-old.csv and x in labels.csv (expected one class for each image; remove a file, or set data.label-column)");
    }

    @Test
    void aLabelColumnWinsOverAnotherFilesOnlyColumn() {
        images("1.png", "2.png", "3.png");
        text("cameras.csv", "file,camera\n1.png,a\n2.png,a\n3.png,b\n");
        text("labels.csv", "file,label\n1.png,x\n2.png,y\n3.png,x\n");
        assertThat(classes()).containsExactly("x", "y", "x");
        assertThat(open().warnings()).singleElement().asString().endsWith("has a label column: cameras.csv");
    }

    @Test
    void rejectsARowWithMoreValuesThanColumns() {
        images("1.png", "2.png", "3.png");
        text("labels.csv", "file,label\n1.png,x\n2.png,y\n3.png,x,y\n");
        assertThatThrownBy(this::open)
                .isInstanceOf(InvalidInputException.class)
                .hasMessageEndingWith("labels.csv: 3.png, x, y (expected 2 values, one for each column)");
    }

    @Test
    void newImagesWithContradictingLabelsGetAWarningAndNoLabel() {
        images("1.png", "2.png");
        text("labels.csv", "file,label\n1.png,x\n2.png,y\n2.png,x\n");
        FoundImages found = FoundImages.at(HadoopFiles.ofClassPath(), directory.toString(), "label", List.of("x", "y"));
        assertThat(found.groups().get(0).files()).containsExactly("1.png", "2.png");
        assertThat(found.groups().get(0).labels()).isEqualTo(Map.of("1.png", "x"));
        assertThat(found.warnings()).singleElement().asString().contains("2.png", "one class for each image");
    }

    @Test
    void takesSplitsFromTheNamesOfCsvFiles() {
        images("1.png", "2.png", "3.png", "4.png");
        text("train.csv", "file,label\n1.png,x\n2.png,y\n");
        text("test.csv", "file,label\n3.png,y\n");
        assertThat(classesOf(open().train())).containsExactly("x", "y");
        assertThat(classesOf(open().test())).containsExactly("y");
        assertThat(open().warnings()).singleElement().asString().endsWith(": 4.png");
    }

    @Test
    void holdsOutTestImagesIfThoseOfACompetitionHaveNoLabels() {
        images("train/1.png", "train/2.png", "train/3.png", "test/1.png", "test/2.png");
        text("trainLabels.csv", "id,label\n1,x\n2,y\n3,y\n");
        text("sampleSubmission.csv", "id,label\n1,x\n2,x\n");
        assertThat(classes()).containsExactly("x", "y", "y");
        assertThat(open().warnings().get(0)).endsWith(": test/1.png, test/2.png");
    }

    @Test
    void foldersAreClassesUnlessTheLabelColumnContradictsThem() {
        images("car/1.png", "car/2.png", "train/3.png");
        text("about.csv", "file,camera\n1.png,x\n2.png,y\n3.png,x\n");
        assertThat(classes()).containsExactly("car", "car", "train");
        assertThat(open().warnings()).singleElement().asString().endsWith("the folders give the classes: about.csv");
        assertThat(classes("data.label-column=camera")).containsExactly("x", "y", "x");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "file,label\n1.png,x\n2.png,x\n3.png,x\n4.png,y",
                "file,target\n1.png,x\n2.png,y\n3.png,y\n4.png,x"
            })
    void aLabelColumnWinsOverFoldersThatGroupTheImagesOtherwise(String labels) {
        images("ann/1.png", "ann/2.png", "bob/3.png", "eve/4.png");
        text("labels.csv", labels);
        assertThat(classes())
                .isEqualTo(labels.lines().skip(1).map(row -> row.substring(6)).toList());
    }

    @Test
    void classesMayHaveTheNamesOfSplits() {
        images("valid/1.png", "invalid/2.png", "test_tube/3.png");
        assertThat(classes()).containsExactly("valid", "invalid", "test_tube");
    }

    @Test
    void rejectsOneClassAMissingFileAndAnUnclearColumn() {
        images("images/1.png", "images/2.png", "images/3.png");
        text("README", "text");
        assertThatThrownBy(this::open).hasMessageContaining("only images (expected at least 2)");
        text("labels.csv", "file,label\n1.png,x\n2.png,y\n9.png,y\n");
        assertThatThrownBy(this::open)
                .hasMessageContaining("labels.csv: 9.png (expected the name of exactly one image)");
        text("labels.csv", "index,id,label\n1,2,y\n2,3,x\n3,1,x\n");
        assertThatThrownBy(this::open).hasMessageContaining("index and id name different images");
        text("labels.csv", "file,colour,size\n1.png,x,1\n2.png,y,1\n");
        assertThatThrownBy(this::open).hasMessageContaining("Invalid data.label-column: label (expected a column of");
    }
}
