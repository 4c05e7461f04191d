package org.quorumsgd.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import javax.imageio.ImageIO;
import org.apache.commons.lang3.StringUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.data.text.CsvDialect;
import org.quorumsgd.data.text.ReaderOptions;

/** Both sides of each limit in the manual's table, within the 2 GiB of a test's heap. Past one, a command prints one line and writes nothing. */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class LimitsTest {
    @TempDir
    private Path directory;

    private InProcess train(Path table) {
        return InProcess.run("train", table.toString(), "--label=y", "--set=effort=fast", out());
    }

    private String out() {
        return "--out=" + directory.resolve("runs");
    }

    private InProcess check(String configuration) throws IOException {
        return InProcess.run(
                "check",
                Files.writeString(directory.resolve("run.conf"), configuration).toString());
    }

    private static void assertAccepted(InProcess command) {
        assertThat(command.exitCode()).as("%s", command.err()).isZero();
    }

    private void assertRefused(InProcess command, String... parts) {
        assertThat(command.exitCode()).as("%s", command).isEqualTo(2);
        assertThat(command.err()).singleElement().asString().contains(parts);
        assertThat(directory.resolve("runs")).doesNotExist();
    }

    private Path withALineOf(int bytes) throws IOException {
        String rows = "1,a,1\n2,b,0\n".repeat(100);
        return Files.writeString(
                directory.resolve("rows.csv"), "z,x,y\n" + rows + "3," + "c".repeat(bytes - 4) + ",1\n" + rows);
    }

    @Test
    void aLineHasAtMost32MiB() throws IOException {
        assertAccepted(check("data { format = table, label-column = y, features = [z], path = \"%s\" }"
                .formatted(withALineOf(32 << 20))));

        assertRefused(train(withALineOf((32 << 20) + 1)), "rows.csv", "from byte 1,207 on", "32 MiB");
    }

    @Test
    void soHasALineOfJsonOrOfACompressedFile() throws IOException {
        Path packed = directory.resolve("rows.csv.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(withALineOf((32 << 20) + 1), out);
        }
        assertRefused(train(packed), "rows.csv.gz", "from byte 1,207 on");

        String text = "{\"x\":\"a\",\"y\":1}\n{\"y\":0}\n{\"x\":\"" + "a".repeat(32 << 20) + "\",\"y\":0}\n";
        assertRefused(train(Files.writeString(directory.resolve("rows.jsonl"), text)), "rows.jsonl", "32 MiB");
    }

    @Test
    void aWideFileIsToldTheLimitOfColumns() throws IOException {
        String row = IntStream.range(0, 20_480).mapToObj(i -> "g" + i + ",").collect(joining());
        Path file = Files.writeString(directory.resolve("genes.csv"), row + "y\n" + row + "1\n");

        assertRefused(train(file), "genes.csv", "at most 20,480 columns");
    }

    /** Spark takes minutes to plan a job on so many columns, so the widest row is only split. */
    @Test
    void theWidestRowIsSplit() {
        CsvDialect commas = new CsvDialect("UTF-8", ",", CsvDialect.QUOTE, false);

        assertThat(commas.rows("1,".repeat(20_479) + "1\n", new ReaderOptions(Map.of()))
                        .get(0))
                .hasSize(20_480);
    }

    private InProcess withAPictureOf(int width) throws IOException {
        for (int i = 0; i < 20; i++) {
            BufferedImage image =
                    new BufferedImage(i == 1 ? width : 8, i == 1 ? 10_000 : 8, BufferedImage.TYPE_BYTE_GRAY);
            Path folder = Files.createDirectories(directory.resolve("pictures/class" + i % 2));
            ImageIO.write(image, "png", folder.resolve(i + ".png").toFile());
        }
        return InProcess.run(
                "train",
                Files.writeString(
                                directory.resolve("run.conf"),
                                "agents = 1, epochs = 1, batch-size = 4, data { path = \"%s\", height = 8, width = 8, channels = 1 }"
                                        .formatted(directory.resolve("pictures")))
                        .toString(),
                out());
    }

    @Test
    void aPictureHasAtMost200MillionPixels() throws IOException {
        assertRefused(withAPictureOf(20_001), "1.png", "20001");
        assertAccepted(withAPictureOf(20_000));
    }

    @Test
    void aPythonModelHasMinibatchesOfAtMostAMillionRows() throws IOException {
        assertRefused(
                check("model.python = \"m.py:parts\", data.path = rows.csv, batch-size = 1048577"),
                "at most 1048576 rows");
    }

    private InProcess simulate(String settings) throws IOException {
        Path file = Files.writeString(
                directory.resolve("one.conf"),
                "agents = 1, simulation { simulations = 1, steps = 1, gains = [0] }\n" + settings);
        return InProcess.run("simulate", file.toString(), out(), "--run-id=of" + settings.length());
    }

    private InProcess formula(String text) throws IOException {
        return simulate("simulation { loss = expression, expression = \"" + text + "\" }");
    }

    @Test
    void aFormulaHasAtMost10000CharactersAnd200Levels() throws IOException {
        assertRefused(formula(StringUtils.rightPad("x" + "+x".repeat(90), 10_000) + "x"), "at most 10000 characters");
        assertRefused(formula("sin(".repeat(201) + "x" + ")".repeat(201)), "at most 200 levels");

        assertAccepted(formula("x" + "+x".repeat(90) + " ".repeat(9_817) + "+x"));
        assertAccepted(formula("sin(".repeat(199) + "x" + ")".repeat(199)));
    }

    @Test
    void aSimulationHasAtMost16MillionNumbers() throws IOException {
        String settings =
                "problem = simulation, simulation { loss = quadratic, dimension = 4096, simulations = 1, gains = [0] }, agents = ";
        assertRefused(simulate(settings + 4097), "at most 16777216 numbers");
        assertAccepted(check(settings + 4096));
    }

    @Test
    void aConfigurationHasAtMost32MiB() throws IOException {
        String longest = StringUtils.rightPad("problem = quadratic #", 32 << 20, 'x');
        assertRefused(check(longest + "x"), "at most 32 MiB");
        assertAccepted(check(longest));
    }

    @Test
    void aBatchHasAtMost10000Runs() throws IOException {
        IntFunction<String> seeds = count -> IntStream.range(0, count)
                .mapToObj(String::valueOf)
                .collect(joining(",", "problem = quadratic, batch.grid.seed = [", "]"));
        assertRefused(check(seeds.apply(10_001)), "000");
        assertAccepted(check(seeds.apply(10_000)));
    }

    private Path nested(int levels, String open, String close) throws IOException {
        return Files.write(
                directory.resolve("rows.json"),
                IntStream.range(0, 60)
                        .mapToObj(row -> "{\"y\":%d,\"x\":%d,\"s\":%s%d%s}"
                                .formatted(
                                        row % 2, row % 11, open.repeat(levels - 1), row % 7, close.repeat(levels - 1)))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"a\": }", "[ ]"})
    void aRowOfJsonHasAtMost32Levels(String brackets) throws IOException {
        String[] both = brackets.split(" ", -1);
        assertRefused(train(nested(33, both[0], both[1])), "rows.json", "at most 32 levels");
        assertRefused(train(nested(900, both[0], both[1])), "rows.json", "at most 32 levels");

        assertRefused(
                InProcess.run("init", nested(900, both[0], both[1]).toString(), "--label=y", "--option=encoding=UTF-8"),
                "at most 32 levels");

        InProcess deepest = train(nested(32, both[0], both[1]));
        assertThat(deepest.exitCode()).as("%s", deepest).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"simulations = 2000000000", "simulations = 100, steps = 2000000000, measure-every-steps = 1"})
    void theResultsOfSimulationsFitTheDriver(String settings) throws IOException {
        Path file = Files.writeString(directory.resolve("many.conf"), "simulation { " + settings + " }");

        assertRefused(InProcess.run("simulate", file.toString(), out()), "Invalid simulation.simulations");
    }
}
