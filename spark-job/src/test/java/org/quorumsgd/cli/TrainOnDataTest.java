package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.platform.driver.ExitCode;

/** {@code train DATA --label COLUMN}. */
final class TrainOnDataTest {
    private static final String PENGUINS = "../examples/penguins.csv";

    @TempDir
    private Path directory;

    private InProcess train(String id, String... arguments) {
        return InProcess.run(Stream.concat(
                        Stream.of("train", "--out=" + directory.resolve("runs"), "--run-id=" + id),
                        Stream.of(arguments))
                .toArray(String[]::new));
    }

    private RunFiles run(String id) {
        return new RunFiles(directory.resolve("runs").resolve(id));
    }

    @Tag("slow")
    @Test
    void itGivesTheModelOfInitAndTrainWhateverTheFileIsCalled() throws IOException {
        String data = Files.copy(Path.of(PENGUINS), directory.resolve("my " + "penguins".repeat(9) + ".csv"))
                .toString();
        Path conf = directory.resolve("penguins.conf");
        InProcess init = InProcess.run("init", data, "--label=sex", "--to=" + conf);
        train("two", conf.toString(), "--set=epochs=40");
        InProcess one = train("one", data, "--label=sex", "--set=epochs=40");

        assertThat(one.exitCode()).as("%s", one).isZero();
        assertThat(one.out())
                .containsAll(init.out().subList(0, init.out().size() - 1))
                .anyMatch(line -> line.startsWith("Agents: 8, "));
        assertThat(run("one").manifest().configuration())
                .isEqualTo(run("two").manifest().configuration());
        assertThat(run("one").summary().quorumSha256())
                .isEqualTo(run("two").summary().quorumSha256());
    }

    @Tag("slow")
    @Test
    void aResumedRunKeepsItsAgentsAndRejectsAnotherLabel() throws InterruptedException {
        String[] first = {PENGUINS, "--label=sex", "--set=agents=3", "--set=epochs=120", "--set=placement=spread"};
        train("whole", first);
        InProcess stopped = InProcess.interruptedAfter(1, run("cut"), () -> train("cut", first));
        assertThat(stopped.exitCode()).as("%s", stopped).isEqualTo(ExitCode.INTERRUPTED.code);

        assertThat(train("cut", PENGUINS, "--label=island", "--resume").err())
                .singleElement()
                .asString()
                .startsWith("Invalid data.label-column: ");
        InProcess resumed = train("cut", PENGUINS, "--label=sex", "--resume");

        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        assertThat(run("cut").summary().quorumSha256())
                .isEqualTo(run("whole").summary().quorumSha256());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ../examples/penguins.csv                           | to train on data, add --label COLUMN
            ../examples/penguins.csv --label=sexx              | did you mean sex?
            ../examples/penguins.csv --label=sex --set=agent=2 | did you mean agents?
            ../conf/digits.conf --label=sex                    | Invalid --label: sex (expected none with
            ../conf/digits.conf --option=sep=;                 | Invalid --option: sep=; (expected none without
            """)
    void aMistakeGetsOneLineAndNothingIsWritten(String arguments, String line) {
        InProcess ended = train("bad", arguments.split(" ", -1));

        assertThat(ended.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(ended.err()).singleElement().asString().contains(line);
        assertThat(directory).isEmptyDirectory();
    }
}
