package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.run.ModelCard;
import org.quorumsgd.score.RunRows;
import org.quorumsgd.score.ScoredTable;
import org.quorumsgd.score.Table;
import org.quorumsgd.training.plan.DataSource;
import org.quorumsgd.training.plan.Planner;

/** {@code score} takes images in every form that training takes, and predicts the same for each form. */
@Tag("native")
final class ImageScoreTest {
    private static final int SIDE = 6;

    @TempDir
    private static Path directory;

    private static SparkSession session;
    private static RunRows source;
    private static TrainedModel model;

    /** Returns an image whose left or right half is red, channel by channel. */
    private static byte[] pixels(String kind, int number) {
        byte[] pixels = new byte[3 * SIDE * SIDE];
        for (int i = 0; i < pixels.length; i++) {
            boolean red = i < SIDE * SIDE && (i % SIDE < SIDE / 2) == kind.equals("left");
            pixels[i] = (byte) ((red ? 180 : 20) + (i * 31 + number * 13) % 60);
        }
        return pixels;
    }

    private static Path draw(String name, byte[] pixels, int scale) throws IOException {
        BufferedImage image = new BufferedImage(SIDE * scale, SIDE * scale, BufferedImage.TYPE_3BYTE_BGR);
        for (int i = 0; i < pixels.length * scale * scale; i++) {
            int x = i % image.getWidth();
            int y = i / image.getWidth() % image.getHeight();
            int channel = i / (image.getWidth() * image.getHeight());
            image.getRaster().setSample(x, y, channel, pixels[(channel * SIDE + y / scale) * SIDE + x / scale] & 0xff);
        }
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        ImageIO.write(image, "png", file.toFile());
        return file;
    }

    @BeforeAll
    static void train() throws IOException {
        for (int number = 0; number < 10; number++) {
            draw("images/left/" + number + ".png", pixels("left", number), 1);
            draw("images/right/" + number + ".png", pixels("right", number), 1);
        }
        Path conf = Files.writeString(
                directory.resolve("images.conf"),
                "agents = 2, batch-size = 4, epochs = 20, theory.lanczos-steps = 0, model { preset = resnet, width = 8 }");
        InProcess train = InProcess.run(
                "train",
                conf.toString(),
                "--out",
                directory.toString(),
                "--run-id",
                "run",
                "--set",
                "data.path=\"" + directory.resolve("images") + "\"");
        assertThat(train.exitCode()).as("%s", train).isZero();
        session = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.host", "127.0.0.1")
                .getOrCreate();
        SavedRun run = SavedRun.open(
                directory.resolve("run").toString(), session.sparkContext().hadoopConfiguration(), List.of());
        source = new RunRows(run);
        model = run.model();
    }

    @AfterAll
    static void stop() {
        session.stop();
    }

    private static List<Row> scored(RunRows.Rows rows) {
        return TaskErrors.unwrapped(
                () -> new ScoredTable(rows, model, rows.keptByDefault()).rows().collectAsList());
    }

    private static List<Row> scored(String path, List<String> notes) throws IOException {
        Table table = source.located(directory.resolve(path).toString());
        return scored(source.read(session, table, table.format(), false, notes::add));
    }

    private static List<Row> scored(String path) throws IOException {
        return scored(path, new ArrayList<>());
    }

    @Test
    void scoresAFolderWithPathsAndLabels() throws IOException {
        List<Row> rows = scored("images");
        assertThat(rows).hasSize(20).allSatisfy(row -> {
            assertThat(row.schema().fieldNames()).containsExactly("path", "label", "prediction", "probability");
            assertThat(row.getString(0)).startsWith("file:" + directory + "/images/" + row.getString(1) + "/");
            assertThat(row.getString(2)).isEqualTo(row.getString(1));
        });
        assertThat(scored("images/*/[01].png")).hasSize(4);
        assertThat(scored(source.testRows(session)))
                .hasSize(4)
                .allSatisfy(row -> assertThat(row.getString(0)).contains("/" + row.getAs("label") + "/"));
    }

    @Test
    void resizesNewImagesAndNamesOtherAndDamagedFiles() throws IOException {
        Path large = draw("new/_large", pixels("right", 3), 3);
        Files.writeString(directory.resolve("new/notes.txt"), "text");
        List<String> notes = new ArrayList<>();
        for (String path : List.of("new", "new/_large")) {
            assertThat(scored(path, notes)).singleElement().satisfies(row -> {
                assertThat(row.schema().fieldNames()).containsExactly("path", "prediction", "probability");
                assertThat(row.getString(1)).isEqualTo("right");
            });
        }
        assertThat(notes).singleElement().asString().endsWith(": notes.txt");
        Files.write(directory.resolve("new/cut.png"), Arrays.copyOf(Files.readAllBytes(large), 60));
        assertThatThrownBy(() -> scored("new"))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("new/cut.png");
    }

    @Test
    void everyFormOfColumnGivesTheProbabilitiesOfTheFile() throws IOException {
        String file = directory.resolve("images/left/3.png").toString();
        Object expected = scored("images/left/3.png").get(0).getAs("probability");
        byte[] pixels = pixels("left", 3);
        double[] numbers = IntStream.range(0, pixels.length)
                .mapToDouble(i -> pixels[i] & 0xff)
                .toArray();
        Dataset<Row> files = session.read().format("binaryFile").load(file);
        Dataset<Row> arrays = session.range(1).select(functions.lit(numbers).as("image"));
        List<Dataset<Row>> forms = List.of(
                files,
                files.selectExpr("named_struct('bytes', content, 'path', path) as image"),
                session.read().format("image").load(file),
                session.range(1).select(functions.lit(pixels).as("image")),
                arrays.selectExpr("array(slice(image, 1, 36), slice(image, 37, 36), slice(image, 73, 36)) as image"),
                arrays.select(org.apache
                        .spark
                        .ml
                        .functions
                        .array_to_vector(functions.col("image"))
                        .as("features")));
        for (int i = 0; i < forms.size(); i++) {
            forms.get(i).createOrReplaceTempView("form" + i);
            Row row = scored(source.read(session, new Table("form" + i), "parquet", false, note -> {}))
                    .get(0);
            assertThat(row.<Object>getAs("probability")).as("form %d", i).isEqualTo(expected);
            if (i < 3) {
                assertThat(row.<String>getAs("path")).endsWith("left/3.png");
            }
        }
    }

    @Test
    void initFindsThePicturesOfATableWhateverTheirColumnIsCalled() {
        Dataset<Row> files = session.read().format("binaryFile").load(directory + "/images/*");
        files.selectExpr("*", "path like '%left%' label").write().parquet(directory + "/table");
        files.write().parquet(directory + "/unlabelled");
        Function<String, String> init =
                name -> Planner.withoutGpuCheck(session.sparkContext().hadoopConfiguration())
                        .propose(new DataSource(directory + "/" + name, Optional.empty(), List.of()))
                        .text();

        assertThat(init.apply("table")).contains("preset = resnet", "data.image-column = \"content\"");
        assertThatThrownBy(() -> init.apply("unlabelled")).hasMessageContaining(": label (expected one of its columns");
    }

    @Test
    void aModelOfPixelsFromZeroToOneRejectsTheBytesOfAnIdxFile() throws IOException {
        ByteBuffer file = ByteBuffer.allocate(20 + 3 * SIDE * SIDE);
        IntStream.of(0x804, 1, 3, SIDE, SIDE).forEach(file::putInt);
        Path idx = Files.write(
                directory.resolve("bright-images-idx4-ubyte"),
                file.put(pixels("left", 1)).array());
        SavedRun run = source.run();
        ObjectMapper json = new ObjectMapper();
        ObjectNode card =
                (ObjectNode) json.readTree(directory.resolve("run/model.json").toFile());
        List.of("mean", "standard_deviation")
                .forEach(name -> card.putArray(name).add(0.3).add(0.3).add(0.3));
        RunRows small = new RunRows(new SavedRun(
                run.directory(),
                run.hadoop(),
                run.configuration(),
                ModelCard.fromJson("model.json", json.writeValueAsBytes(card)),
                null,
                run.quirks()));

        assertThatThrownBy(() -> scored(small.read(session, new Table(idx.toString()), "idx", false, note -> {})))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("bright-images-idx4-ubyte: pixels from 0 to 255");
    }

    @Test
    void scoresAnIdxFileWithoutLabels() throws IOException {
        ByteBuffer file = ByteBuffer.allocate(20 + 2 * 3 * SIDE * SIDE)
                .putInt(0x804)
                .putInt(2)
                .putInt(3)
                .putInt(SIDE)
                .putInt(SIDE);
        Files.write(
                directory.resolve("new-images-idx4-ubyte"),
                file.put(pixels("right", 1)).put(pixels("left", 1)).array());
        assertThat(scored("new-images-idx4-ubyte"))
                .extracting(row -> row.<String>getAs("prediction"))
                .containsExactly("right", "left");
    }
}
