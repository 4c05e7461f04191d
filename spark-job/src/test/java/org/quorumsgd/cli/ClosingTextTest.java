package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.EvaluationReport;

/** What {@code train} prints when it ends. */
final class ClosingTextTest {
    @TempDir
    private Path directory;

    @Test
    void aRegressionEndsWithItsMetricsInGramsBesideTheConstantsTheReportAndTheNextCommand() throws IOException {
        Path runs = Files.createDirectory(directory.resolve("my runs"));
        InProcess run = Training.of(runs, """
                agents = 2, epochs = 5, batch-size = 16, model { hidden = [8], loss = squared }, theory.lanczos-steps = 0
                data {
                  format = table, path = "%s", label-column = body_mass_g
                  options = ["nullValue=NA"]
                }
                """.formatted(
                        Path.of("../examples/penguins.csv").toAbsolutePath().normalize()))
                .run("mass");
        assertThat(run.exitCode()).as("%s", run).isZero();

        Path files = runs.resolve("mass");
        EvaluationReport report =
                EvaluationReport.fromJson("", Files.readAllBytes(files.resolve(EvaluationReport.FILE)));
        assertThat(run.out()).anyMatch(line -> line.matches("On " + report.examples() + " test rows +model +constant"));
        for (EvaluationReport.Metric metric : report.metrics()) {
            assertThat(figures(run.out(), metric.name()))
                    .containsExactly(new double[] {metric.model(), metric.baseline()}, within(0.05));
        }
        // The standard deviation of all penguins' masses is 802 g.
        assertThat(figures(run.out(), "RMSE")[1]).isBetween(600.0, 1000.0);
        assertThat(figures(run.out(), "R²")[1]).isZero();
        assertThat(run.out())
                .noneMatch(line -> line.contains("test loss"))
                .containsSequence(
                        "Report: " + files.resolve("report.html"),
                        "Next: bin/quorum score 'file:" + files + "' --data NEW_ROWS --to scores");
    }

    @Test
    void aRunOnImagesPrintsItsTestErrorAndItsReport() throws IOException {
        InProcess run = Training.of(directory, "agents = 2, rounds = 2, model.preset = mlp, theory.lanczos-steps = 0")
                .run("digits");

        assertThat(run.out())
                .anyMatch(line -> line.startsWith("  test error "))
                .contains("Report: " + directory.resolve("digits/report.html"));
    }

    private static double[] figures(List<String> out, String metric) {
        String start = "  " + metric + "  ";
        String line =
                out.stream().filter(each -> each.startsWith(start)).findFirst().orElseThrow();
        return Arrays.stream(line.substring(start.length()).trim().split(" +"))
                .mapToDouble(figure -> Double.parseDouble(figure.replace(",", "")))
                .toArray();
    }
}
