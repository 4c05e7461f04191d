package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.store.WriterLock;

/** {@code batch --date}: one batch a night, compared with the night before, and somebody is told. */
final class NightlyBatchTest {
    @TempDir
    private Path directory;

    private Path configuration = Path.of("");

    @BeforeEach
    void writeConfiguration() throws IOException {
        configuration = Files.writeString(directory.resolve("grid.conf"), """
                agents = 2, rounds = 2, batch-size = 8, model.hidden = [4]
                batch.grid { "coupling.gain" = [0.5, 2], seed = [1, 2] }
                """);
    }

    @Test
    void aNightIsDoneOnceAndStandsInTheTableOfAllNights() throws IOException {
        List<String> tonight = List.of(
                "batch",
                configuration.toString(),
                "--out",
                directory.toString(),
                "--name",
                "grid",
                "--date",
                "2026-11-21");
        InProcess first = InProcess.run(tonight.toArray(String[]::new));
        assertThat(first.exitCode()).as("%s", first).isZero();
        assertThat(directory.resolve("grid-2026-11-21").toFile().list())
                .contains(
                        "coupling.gain=0.5,seed=1",
                        "coupling.gain=0.5,seed=2",
                        "coupling.gain=2,seed=1",
                        "coupling.gain=2,seed=2");
        assertThat(directory.resolve("cells/batch=grid/night=2026-11-21/batch.parquet"))
                .hasSameBinaryContentAs(directory.resolve("grid-2026-11-21/batch.parquet"));
        assertThat(directory).isDirectoryNotContaining("glob:**/.grid.*");

        InProcess again = InProcess.run(tonight.toArray(String[]::new));
        assertThat(again.exitCode()).isZero();
        assertThat(again.out())
                .contains(
                        "Batch grid-2026-11-21 is done; nothing to resume",
                        "The first night of grid; the next one will be compared with it");

        // As the page says it.
        List<String> more = new ArrayList<>(tonight);
        more.addAll(List.of("--set", "batch.grid.seed=[1, 2, 3]"));
        assertThat(new ObjectMapper()
                        .readTree(
                                directory.resolve("grid-2026-11-21/batch.json").toFile())
                        .get("reseed")
                        .asText())
                .isEqualTo(
                        "bin/quorum batch " + configuration + " --out " + directory + " --name grid --date 2026-11-21");
        List<String> check = new ArrayList<>(more);
        check.set(0, "check");
        assertThat(InProcess.run(check.toArray(String[]::new)).out())
                .contains("6 runs, 2 to train")
                .filteredOn(line -> line.startsWith("  coupling.gain=2,"))
                .map(line -> line.strip().replaceAll(" +", " "))
                .containsExactly(
                        "coupling.gain=2,seed=1 310 2 done, kept",
                        "coupling.gain=2,seed=2 310 2 done, kept",
                        "coupling.gain=2,seed=3 310 2 -");
        assertThat(InProcess.run(more.toArray(String[]::new)).out()).contains("2 runs to do, 4 done before");
    }

    @Test
    void theNextNightIsComparedAndSomebodyIsTold() throws IOException {
        Path message = directory.resolve("message.json");
        for (String night : List.of("2026-11-20", "2026-11-21")) {
            InProcess batch = InProcess.run(
                    "batch",
                    configuration.toString(),
                    "--out",
                    directory.toString(),
                    "--name",
                    "grid",
                    "--date",
                    night,
                    "--notify",
                    "cat > " + message,
                    "--set",
                    "learning-rate.initial=" + (night.endsWith("20") ? "0.05" : "0.04"));
            assertThat(batch.exitCode()).as("%s", batch).isZero();
            JsonNode told = new ObjectMapper().readTree(message.toFile());
            assertThat(told.get("batch").asText()).isEqualTo("grid-" + night);
            assertThat(told.get("exit_code").asInt()).isZero();
            assertThat(told.get("runs").get("done").asInt()).isEqualTo(4);
            assertThat(told.get("changes").toString())
                    .contains(night.endsWith("20") ? "first night" : "learning-rate.initial: 0.05 -> 0.04");
        }
        assertThat(Files.readString(directory.resolve("grid.html")))
                .contains(
                        "learning-rate.initial: 0.05 -> 0.04",
                        "grid-2026-11-21/coupling.gain%3D2%2Cseed%3D1/report.html",
                        "night of 21 Nov 2026");
    }

    @Test
    void somebodyIsToldThatANightWasRefused() throws IOException {
        Path message = directory.resolve("message.json");
        InProcess refused = InProcess.run(
                "batch",
                configuration.toString(),
                "--out",
                directory.toString(),
                "--notify",
                "cat > " + message,
                "--set",
                "data.format=idx",
                "--set",
                "data.path=/nowhere");
        assertTold(message, refused);
        InProcess unread = InProcess.run(
                "batch", directory.resolve("none.conf").toString(), "--date=2026-11-21", "--notify=cat > " + message);
        assertTold(message, unread);
        assertThat(new ObjectMapper().readTree(message.toFile()).get("batch").asText())
                .isEqualTo("none-2026-11-21");
    }

    private static void assertTold(Path message, InProcess refused) throws IOException {
        assertThat(refused.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        JsonNode told = new ObjectMapper().readTree(message.toFile());
        assertThat(told.get("exit_code").asInt()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(told.get("problems"))
                .isNotEmpty()
                .extracting(JsonNode::asText)
                .isEqualTo(refused.err());
    }

    @Test
    void twoNightsAreNotDoneAtOnce() throws IOException {
        try (WriterLock lastNight =
                WriterLock.take(new Configuration(), directory.toString(), "grid", "grid-2026-11-20")) {
            InProcess refused = InProcess.run(
                    "batch",
                    configuration.toString(),
                    "--out",
                    directory.toString(),
                    "--name",
                    "grid",
                    "--date",
                    "2026-11-21");
            assertThat(refused.exitCode()).as("%s", refused).isEqualTo(ExitCode.INVALID_INPUT.code);
            assertThat(refused.err())
                    .singleElement()
                    .asString()
                    .startsWith("Invalid batch: grid is being written by process "
                            + ProcessHandle.current().pid() + " on ");
            assertThat(directory.resolve("grid-2026-11-21")).doesNotExist();
        }
        assertThat(directory).isDirectoryNotContaining("glob:**/.grid.*");
    }

    @Test
    void todayIsTheDateInUtcAtTheStart() {
        LocalDate before = LocalDate.now(ZoneOffset.UTC);
        InProcess batch = InProcess.run(
                "batch", configuration.toString(), "--out", directory.toString(), "--name", "night", "--date", "today");
        assertThat(batch.exitCode()).as("%s", batch).isZero();
        assertThat(List.of(before, LocalDate.now(ZoneOffset.UTC)))
                .anySatisfy(day -> assertThat(directory.resolve("night-" + day)).isDirectory());
    }
}
