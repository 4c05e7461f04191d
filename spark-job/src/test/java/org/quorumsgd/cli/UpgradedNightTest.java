package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UpgradedNightTest {
    @TempDir
    private Path directory;

    @Test
    void otherBitsAreNamedThoughLastNightsVersionKnewFewerKeys() throws IOException {
        night("2026-11-20");
        Path last = directory.resolve("n-2026-11-20");
        replace(last.resolve("seed=1/manifest.json"), "\"exchange\" ?: \\{[^}]*},", "");
        replace(last.resolve("seed=2/manifest.json"), "\"batch-size\" ?: 7", "\"batch-size\": 8");
        replace(
                last.resolve("batch.csv"),
                "(?m)(?<=^|,)[0-9a-f]{12}(?=([0-9a-f]{52})?(,|$))",
                "a".repeat(12)); // cells and hashes

        assertThat(night("2026-11-21"))
                .contains("same configuration and seed: seed=1; no recorded setting has changed");
    }

    @Test
    void aKeyWhoseDefaultDiffersFromWhatLastNightsVersionDidIsNamed() throws IOException {
        night("2026-11-20");
        for (String run : List.of("seed=1", "seed=2")) {
            Path manifest = directory.resolve("n-2026-11-20/" + run + "/manifest.json");
            replace(manifest, "\"order\" ?: \"shuffled\",", "");
            replace(manifest, "\"format\" ?: 2,", "");
        }
        assertThat(night("2026-11-21")).contains("evaluation.order: stored -> shuffled");
    }

    private String night(String date) throws IOException {
        Path file = Files.writeString(
                directory.resolve("n.conf"),
                "name = n, problem = quadratic, rounds = 3, batch-size = 7, batch.grid.seed = [1, 2], model.batch-norm-evaluation = batch");
        InProcess batch = InProcess.run("batch", file.toString(), "--out=" + directory, "--date=" + date);
        assertThat(batch.exitCode()).as("%s", batch).isZero();
        return String.join("\n", batch.out());
    }

    private static void replace(Path file, String pattern, String by) throws IOException {
        assertThat(Files.readString(file)).containsPattern(pattern);
        Files.writeString(file, Files.readString(file).replaceAll(pattern, by));
    }
}
