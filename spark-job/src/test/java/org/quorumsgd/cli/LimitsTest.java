package org.quorumsgd.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.data.text.LongLines;

/** Past a limit of the manual's table, a command prints one line and writes nothing. */
@Tag("slow")
final class LimitsTest {
    @TempDir
    private Path directory;

    private InProcess train(Path table) {
        return InProcess.run("train", table.toString(), "--label=y", "--set=effort=fast", out());
    }

    private String out() {
        return "--out=" + directory.resolve("runs");
    }

    private void assertRefused(InProcess command, String... parts) {
        assertThat(command.exitCode()).as("%s", command).isEqualTo(2);
        assertThat(command.err()).singleElement().asString().contains(parts);
        assertThat(directory.resolve("runs")).doesNotExist();
    }

    private Path withALineOf(int bytes) throws IOException {
        String rows = "a,1\nb,0\n".repeat(20_000);
        return Files.writeString(directory.resolve("rows.csv"), "x,y\n" + rows + "c".repeat(bytes - 2) + ",1\n" + rows);
    }

    @Test
    void aLineHasAtMost32MiB() throws IOException {
        String longest = withALineOf(32 << 20).toString();
        assertThatCode(() -> LongLines.refuse(HadoopFiles.ofClassPath(), new org.apache.hadoop.fs.Path(longest)))
                .doesNotThrowAnyException();

        assertRefused(train(withALineOf((32 << 20) + 1)), "rows.csv", "from byte 160,005 on", "32 MiB");
    }

    @Test
    void soHasALineOfJsonOrOfACompressedFile() throws IOException {
        Path packed = directory.resolve("rows.csv.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(withALineOf((32 << 20) + 1), out);
        }
        assertRefused(train(packed), "rows.csv.gz", "from byte 160,005 on");

        String text = "{\"x\":\"a\",\"y\":1}\n{\"y\":0}\n{\"x\":\"" + "a".repeat(32 << 20) + "\",\"y\":0}\n";
        assertRefused(train(Files.writeString(directory.resolve("rows.jsonl"), text)), "rows.jsonl", "32 MiB");
    }

    @Test
    void aWideFileIsToldTheLimitOfColumns() throws IOException {
        String row = IntStream.range(0, 20_480).mapToObj(i -> "g" + i + ",").collect(joining());
        Path file = Files.writeString(directory.resolve("genes.csv"), row + "y\n" + row + "1\n");

        assertRefused(train(file), "genes.csv", "at most 20,480 columns");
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
