package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.predict.TableModel;

/** Only a finished and intact model predicts, and it does not pass for one of other rows. */
@Tag("slow")
final class UsableModelTest {
    private static final Path PENGUINS = Path.of("../examples/penguins.csv");

    @TempDir
    private static Path directory;

    private static Path rows;
    private static Path configuration;

    @BeforeAll
    static void trainOnce() throws IOException {
        rows = Files.copy(PENGUINS, directory.resolve("rows.csv"));
        configuration = Files.writeString(
                directory.resolve("run.conf"),
                "agents = 2, rounds = 4, model { preset = table, hidden = [8] }, data { label-column = sex, path = \""
                        + rows + "\" }");
        succeeds(command("train", "done", "--resume"));
    }

    private static InProcess command(String name, String id, String... more) {
        return InProcess.run(Stream.concat(
                        Stream.of(name, configuration.toString(), "--out=" + directory, "--run-id=" + id),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private static void succeeds(InProcess command) {
        assertThat(command.exitCode()).as("%s", command).isZero();
    }

    private static String refusal(InProcess command) {
        assertThat(command.exitCode()).as("%s", command).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(command.err()).hasSize(1);
        return command.err().get(0);
    }

    private static Path copy(String name) throws IOException {
        FileUtils.copyDirectory(
                directory.resolve("done").toFile(), directory.resolve(name).toFile());
        return directory.resolve(name);
    }

    @Test
    void anUnfinishedRunOpensOnlyOnRequest() throws IOException {
        Path run = copy("stopped");
        Path manifest = run.resolve("manifest.json");
        Files.writeString(
                manifest, Files.readString(manifest).replaceFirst("(\"status\" ?: ?)\"done\"", "$1\"interrupted\""));
        String from = "--set=start.from=\"" + run + "\"";

        assertThatThrownBy(() -> TableModel.load(run)).hasMessageContaining("its status is interrupted");
        assertThat(refusal(InProcess.run("score", run.toString()))).contains("interrupted", "--unfinished");
        assertThat(refusal(command("train", "warm", from))).contains("start-from-unfinished = true");

        assertThat(TableModel.loadUnfinished(run).columns()).contains("species");
        succeeds(InProcess.run("score", run.toString(), "--unfinished"));
        succeeds(command("train", "warm", from, "--set=start-from-unfinished=true"));
    }

    @Test
    void aRunThatAwaitsItsGateIsUnfinished() throws IOException {
        Path run = copy("night");
        Files.createFile(directory.resolve(".night.held"));

        assertThatThrownBy(() -> TableModel.load(run)).hasMessageContaining("the gate has not checked");
        assertThat(refusal(InProcess.run("score", run.toString()))).contains("the gate has not checked");
    }

    @Test
    void weightsThatEndInZerosAreNamedUnlessTheModelHasNoHashes() throws IOException {
        Path run = copy("damaged");
        byte[] weights = Files.readAllBytes(run.resolve("quorum.safetensors"));
        Arrays.fill(weights, weights.length - 64, weights.length, (byte) 0);
        Files.write(run.resolve("quorum.safetensors"), weights);
        String line = "quorum.safetensors: its SHA-256 is ";

        assertThatThrownBy(() -> TableModel.load(run)).hasMessageContaining(line);
        assertThat(refusal(InProcess.run("score", run.toString(), "--unfinished")))
                .contains(line);
        assertThat(refusal(command("train", "cold", "--set=start.from=\"" + run + "\"")))
                .contains(line);

        Files.delete(run.resolve("checksums.json"));
        assertThat(TableModel.load(run).columns()).contains("species");
    }

    @Test
    void aFinishedRunOrBatchIsRepeatedOnlyOnItsOwnRows() throws IOException {
        succeeds(command("batch", "sweep", "--resume", "--set=batch.grid.seed=[1]"));
        List<String> lines = Files.readAllLines(PENGUINS);
        String manifest = Files.readString(directory.resolve("done/manifest.json"));

        Files.write(rows, lines.subList(0, lines.size() - 1));
        try {
            assertThat(refusal(command("train", "done", "--resume"))).contains("the run done has finished");
            assertThat(refusal(command("batch", "sweep", "--resume", "--set=batch.grid.seed=[1]")))
                    .contains("has finished; other data");
        } finally {
            Files.write(rows, lines);
        }

        succeeds(command("train", "done", "--resume"));
        succeeds(command("batch", "sweep", "--resume", "--set=batch.grid.seed=[1]"));
        assertThat(directory.resolve("done/manifest.json")).hasContent(manifest);
    }
}
