package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.platform.driver.ExitCode;

final class CheckCommandTest {
    @TempDir
    private Path directory;

    @Test
    void printsWhatARunWouldBeAndNeedAndWritesNothing() throws IOException {
        Path file = Files.writeString(
                directory.resolve("run.conf"),
                "agents = 3, epochs = 2, batch-size = 20, coupling.period = 2, model.hidden = [16], output.dir = \""
                        + directory.resolve("out") + "\"");
        InProcess check = InProcess.run("check", file.toString(), "--set", "coupling.gain=0.25");

        assertThat(check.exitCode()).as("%s", check).isZero();
        assertThat(check.err()).isEmpty();
        // 64 x 16 + 16 + 16 x 10 + 10; two epochs of 1,150 images in rounds of 3 x 2 x 20.
        assertThat(check.out())
                .anyMatch(line -> line.startsWith("Native: libjnind4jcpu.so"))
                .contains("  parameters         1,210 (4.7 KiB a vector)")
                .contains("  rounds             20 of 2 local steps")
                .contains("  bytes per round    4.7 KiB to each executor, 14.2 KiB to the driver")
                // 6 of its own, a report each of 3 agents, and 12 Lanczos vectors in double precision
                .contains("  driver heap        at least 156.0 KiB beside Spark's own")
                .contains("  device             cpu")
                .anyMatch(line ->
                        line.matches("  agents that fit    about [\\d,]+ \\(heap [\\d,]+, off-heap [\\d,]+\\)"));
        assertThat(directory).isDirectoryNotContaining(path -> !path.equals(file));
    }

    @Test
    void briefLeavesOutOnlyTheKeys() {
        List<String> brief = InProcess.run("check", "/dev/null", "--brief").out();

        assertThat(brief).hasSizeBetween(8, 20).endsWith("The configuration is valid.");
        assertThat(InProcess.run("check", "/dev/null").out())
                .hasSizeGreaterThan(200)
                .containsSubsequence(brief.get(0), brief.get(1));
    }

    @Test
    void settingsWithWhichSparkWouldNotStartAreNamed() {
        Map<String, String> settings = Map.of(
                "spark.eventLog.enabled", "true",
                "spark.eventLog.dir", "file:" + directory + "/none",
                "spark.local.dir", "/proc/none");
        settings.forEach(System::setProperty);
        try {
            InProcess check = InProcess.run("check", "/dev/null");
            assertThat(check.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
            assertThat(check.err())
                    .satisfiesExactly(
                            log -> assertThat(log)
                                    .startsWith("Invalid spark.eventLog.dir: file:" + directory + "/none "),
                            local -> assertThat(local).startsWith("Invalid spark.local.dir: /proc/none "));
        } finally {
            settings.keySet().forEach(System::clearProperty);
        }
    }

    @Test
    void aBatchThatWouldBeRefusedForItsMemoryIsRefusedInTheSameWords() throws IOException {
        String file = Files.writeString(
                        directory.resolve("batch.conf"),
                        "agents = 64, model.hidden = [20000, 4000], batch.grid.seed = [1, 2]")
                .toString();
        InProcess check = InProcess.run("check", file);
        InProcess batch = InProcess.run("batch", file, "--out", directory.toString());

        assertThat(check.exitCode()).as("%s", check).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(check.err()).isEqualTo(batch.err()).anyMatch(line -> line.startsWith("Invalid spark.driver.memory"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--resume",
                "--parallel=0",
                "--date=yesterday",
                "--accept-change",
                "--notify=https://",
                "--run-id=taken"
            })
    void optionsThatBatchRejectsAreRejectedInTheSameWords(String option) throws IOException {
        Files.createDirectory(directory.resolve("taken"));
        String file = Files.writeString(directory.resolve("batch.conf"), "model.hidden = [4], batch.grid.seed = [1, 2]")
                .toString();
        InProcess check = InProcess.run("check", file, "--out=" + directory, option);

        assertThat(check.exitCode()).as("%s", check).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(check.err())
                .hasSize(1)
                .isEqualTo(InProcess.run("batch", file, "--out=" + directory, option)
                        .err());
    }

    @Test
    void severalFilesAreOneBatch() throws IOException {
        Path one = Files.writeString(directory.resolve("one.conf"), "model.hidden = [4], rounds = 3");
        Path two = Files.writeString(directory.resolve("two.conf"), "model.hidden = [16], rounds = 5");
        InProcess check = InProcess.run("check", one.toString(), two.toString(), "--out=" + directory.resolve("out"));

        assertThat(check.out())
                .map(line -> line.strip().replaceAll(" +", " "))
                .endsWith("2 runs", "run parameters rounds", "one 310 3", "two 1,210 5", "The configuration is valid.");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void printsTheResolvedConfigurationAsAFileThatGivesItAgain() throws IOException {
        Path file = Files.writeString(directory.resolve("run.conf"), "agents = 3, model.hidden = [16]");
        InProcess check = InProcess.run("check", file.toString(), "--set", "coupling.gain=0.25");

        String printed = check.out().stream()
                .takeWhile(line -> !line.startsWith("Native: "))
                .collect(Collectors.joining("\n"));
        var again = ConfigurationLoader.fromText(printed, "printed", List.of());
        assertThat(again.value(Keys.COUPLING_GAIN)).isEqualTo(0.25);
        assertThat(again).isEqualTo(ConfigurationLoader.fromFile(file, List.of("coupling.gain=0.25")));
    }
}
