package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.backend.torch.Scripts;
import org.quorumsgd.run.LayersTable;
import org.quorumsgd.run.QuorumHash;

/** A module of PyTorch, given as a file and trained on digits. */
@Tag("native")
final class ScriptRunTest {
    private static final String DIGITS = """
            seed = 3
            agents = 2
            batch-size = 32
            epochs = 8
            coupling.gain = 2
            learning-rate.initial = 0.1
            evaluation.every-epochs = 8
            """;

    @TempDir
    private Path directory;

    @Test
    void itIsTrainedAsThePresetIsAndGivenBackAsAModule() throws IOException {
        Path file = Files.copy(Scripts.mlp(), directory.resolve("net.pt"));
        String script = "model { backend = torch, file = \"" + file + "\" }\n";
        RunFiles trained = train("script", DIGITS + script);
        double preset = error(train("preset", DIGITS + "model { preset = mlp, hidden = [32] }\n"));
        // of 360 test images; PyTorch starts elsewhere, so the two differ by chance: six deviations of one error rate
        // of 0.1
        assertThat(preset).isLessThan(0.15);
        assertThat(error(trained))
                .isLessThan(preset + 6 * Math.sqrt(0.1 * 0.9 / 360))
                .isLessThan(0.15);

        assertThat(trained.names())
                .contains("model.pt", "model.json", "quorum.npy")
                .doesNotContain("model.zip");
        assertThat(trained.manifest().dataSha256())
                .containsEntry(file.toString(), QuorumHash.sha256(Files.readAllBytes(file)));
        assertThat(trained.rows(LayersTable.SCHEMA))
                .extracting(row -> row.text(LayersTable.BLOCK))
                .contains("1.weight", "1.bias", "3.weight", "3.bias");

        Path again = directory.resolve("again.conf");
        String model = script.replace(
                file.toString(), directory.resolve("script/model.pt").toString());
        Files.writeString(again, DIGITS + "rounds = 1, learning-rate.initial = 1e-30\n" + model);
        InProcess command =
                InProcess.run("train", again.toString(), "--out", directory.toString(), "--run-id", "again");
        assertThat(command.exitCode()).as("%s", command).isZero();
        assertThat(new RunFiles(directory.resolve("again")).quorum()).isEqualTo(trained.quorum());
    }

    @Test
    void tokenIdsReachAnEmbeddingAsUnscaledIntegers() throws IOException {
        StringBuilder csv = new StringBuilder("token,other,label\n");
        for (int row = 0; row < 400; row++) {
            csv.append(row % 20 + "," + row / 20 + "," + row % 2 + "\n");
        }
        String table = DIGITS + "data { format = table, split-by = random, features = [other, token], path = \""
                + Files.writeString(directory.resolve("ids.csv"), csv) + "\" }\n";
        String integers = table + script("return torch.embedding(self.weight, x[:, 1])", 20, 2);

        assertThat(error(train("ids", integers + "data.standardize = false"))).isZero();
        assertThat(InProcess.run("score", directory.resolve("ids").toString()).toString())
                .containsPattern("error +0.0000");
        assertThat(check(integers)).contains("Invalid data.standardize: true (expected false, because the network");
        assertThat(check(
                        table + script("return torch.embedding(self.weight, x.flatten(1).abs().long()).sum(1)", 20, 2)))
                .contains("looks up embeddings, but its inputs are standardized");
        assertThat(check(table + script("return torch.mm(x, self.weight)", 2, 2)))
                .contains("4 parameters")
                .doesNotContain("Invalid");
    }

    private String script(String forward, long... shape) throws IOException {
        return "model { backend = torch, file = \"" + Scripts.ofOneWeight(directory, forward, shape) + "\" }\n";
    }

    private String check(String text) throws IOException {
        return InProcess.run(
                        "check",
                        Files.writeString(directory.resolve("check.conf"), text).toString())
                .toString();
    }

    private RunFiles train(String id, String text) throws IOException {
        Path configuration = Files.writeString(directory.resolve(id + ".conf"), text);
        InProcess command =
                InProcess.run("train", configuration.toString(), "--out", directory.toString(), "--run-id", id);
        assertThat(command.exitCode()).as("%s", command).isZero();
        return new RunFiles(directory.resolve(id));
    }

    private static double error(RunFiles run) {
        return Objects.requireNonNull(run.summary().testError());
    }
}
