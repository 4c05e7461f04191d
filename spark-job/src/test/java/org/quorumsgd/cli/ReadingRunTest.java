package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reading of a table through the commands. */
@Tag("slow")
final class ReadingRunTest {
    @TempDir
    private Path directory;

    private String write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private InProcess train(String id, String data, String... more) throws IOException {
        String configuration = write("small.conf", """
                agents = 2, batch-size = 8, epochs = 1, model.hidden = [4], theory.lanczos-steps = 0
                data { format = table, label-column = y, path = "%s" }
                """.formatted(data));
        return InProcess.run(Stream.concat(
                        Stream.of("train", configuration, "--out", directory.toString(), "--run-id", id),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private static String rows(int days) {
        return IntStream.range(0, 60)
                .mapToObj(i -> i + "," + (1 + i % days) + "/3/2024," + i * 37 % 11 + ".5,"
                        + List.of("yes", "no", "NA").get(i % 3) + "\n")
                .collect(Collectors.joining("", ",joined,x,y\n", ""));
    }

    @Test
    void aWarmStartReadsDatesAsTheEarlierRunDid() throws IOException {
        assertThat(train("first", write("first.csv", rows(28))).exitCode()).isZero();
        String ambiguous = write("second.csv", rows(12));
        InProcess cold = train("cold", ambiguous);
        assertThat(cold.err()).singleElement().asString().startsWith("Invalid column joined: written as ");
        InProcess warm = train("warm", ambiguous, "--set", "start.from=\"" + directory.resolve("first") + "\"");
        assertThat(warm.exitCode()).as("%s", warm).isZero();
        assertThat(directory.resolve("warm/reading.json")).content().contains("DAY_FIRST");
    }

    /** The full detection would leave out the index and the rows labelled NA. */
    @Test
    void aRunWithoutARecordIsResumedAndEvaluatedOnItsOwnRows() throws IOException {
        String data = write("old.csv", rows(28));
        assertThat(train("old", data, "--set", "data.detection=basic").exitCode())
                .isZero();
        Path run = directory.resolve("old");
        ObjectMapper json = new ObjectMapper();
        ObjectNode manifest =
                (ObjectNode) json.readTree(run.resolve("manifest.json").toFile());
        ((ObjectNode) manifest.at("/configuration/data")).remove("detection");
        manifest.remove("format");
        manifest.remove("data_checksums");
        manifest.put("status", "interrupted");
        json.writeValue(run.resolve("manifest.json").toFile(), manifest);
        Files.deleteIfExists(run.resolve(".manifest.json.crc"));
        String preparation = Files.readString(run.resolve("preparation.json"));
        assertThat(preparation).contains("\"NA\"", "_c0");

        InProcess resumed = train("old", data, "--resume");
        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        assertThat(run.resolve("preparation.json")).hasContent(preparation);
        Files.delete(run.resolve("reading.json"));
        InProcess scored = InProcess.run("score", run.toString());
        assertThat(scored.exitCode()).as("%s", scored).isZero();
    }

    @Test
    void anErrorInATaskIsOneLine() throws IOException {
        InProcess init = InProcess.run(
                "init",
                write("ragged.csv", "x,y\n1,a\n2,b,c\n3,a\n"),
                "--to",
                directory.resolve("my.conf").toString());
        assertThat(init.exitCode()).isEqualTo(2);
        assertThat(init.err())
                .singleElement()
                .asString()
                .matches("Invalid row of .*ragged.csv: line 3 \\(expected 2 values.*");
    }
}
