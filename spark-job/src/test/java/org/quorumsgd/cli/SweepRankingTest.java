package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.Summary;

/** What real sweeps over a table say of their winners. */
@Tag("slow")
final class SweepRankingTest {
    @TempDir
    private Path directory;

    private void export(int shift) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        List<String> rows = new ArrayList<>(List.of("x,z,label"));
        for (int row = 0; row < 1500; row++) {
            double x = random.nextGaussian();
            rows.add(x + "," + (random.nextInt(3) + shift) + "," + (x + 1.5 * random.nextGaussian() > 2.2 ? 1 : 0));
        }
        Files.write(directory.resolve("rows.csv"), rows);
    }

    private List<String> sweep(String settings) throws IOException {
        Path file = Files.writeString(
                directory.resolve("n.conf"),
                "groups = 1, epochs = 5, model { preset = table, hidden = [8] }, data.path = \"" + directory
                        + "/rows.csv\", " + settings);
        InProcess batch = InProcess.run("batch", file.toString(), "--out=" + directory, "--run-id=b", "--resume");
        assertThat(batch.exitCode()).as("%s", batch).isZero();
        return batch.out();
    }

    @Test
    void theStatedMetricChoosesAWinnerThatThePlainErrorWouldNot() throws IOException {
        export(0);

        List<String> out = sweep(
                "agents = 2, selection.metric = balanced-accuracy, batch.grid.data.class-weights = [none, balanced]");

        Summary plain = new RunFiles(directory.resolve("b/data.class-weights=none")).summary();
        Summary weighted = new RunFiles(directory.resolve("b/data.class-weights=balanced")).summary();
        assertThat(plain.validationError()).isLessThan(weighted.validationError());
        assertThat(out)
                .contains("data.class-weights=balanced is best: validation balanced accuracy "
                        + org.quorumsgd.report.Digits.of(
                                weighted.validationMeasures().getOrDefault("balanced_accuracy", Double.NaN), 3)
                        + ", one seed.");
    }

    @Test
    void otherWeightsAreOtherDataAlsoForOtherFeatures() throws IOException {
        String runs = "data.weight-column = z, batch.runs = [{ label = early, data.features = [x] }";
        export(1);
        sweep(runs + "]");
        export(2);
        assertThat(sweep(runs + ", { label = late, data.features = [\"*\", \"!z\"] }]"))
                .contains("The data of these runs differ, so each of their 2 data sets has its own ranking.");
    }

    @Test
    void aSweepThatGrowsHasOneRankingUntilItsTableChanges() throws IOException {
        String runs =
                "batch.runs = [{ label = two, agents = 2 }, { label = z, agents = 3, data.features = [z], data.class-weights = balanced }";
        export(0);
        sweep(runs + "]");
        export(0);
        runs += ", { label = one, agents = 1 }";
        assertThat(sweep(runs + "]")).noneMatch(line -> line.contains("data set") || line.contains("checksum"));

        export(1); // the labels stay, and only the column z changes
        List<String> out = sweep(runs + ", { label = late, agents = 4, data.features = [z] }]");

        assertThat(out)
                .contains("The data of these runs differ, so each of their 2 data sets has its own ranking.")
                .anyMatch(line -> line.matches("On data set 1: .*rows.csv as of .* UTC\\. late: validation loss .*"))
                .anyMatch(line -> line.matches("On data set 2: .* (is best|are equally good): validation error .*")
                        && !line.contains("late"))
                .last()
                .isEqualTo("Next: To compare all runs on the present data, train them in a new batch: bin/quorum batch "
                        + directory + "/n.conf --out " + directory);
    }
}
