package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.DensityTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.ui.Chromium;

/** Pages of several runs, of which some explode, are kept from an earlier attempt, or were trained at other times. */
@Tag("browser")
final class ComparedRunsIT {
    private static final Path SCREENSHOTS = Path.of("target/screenshots");

    @TempDir
    private Path directory;

    private Chromium browser;

    @BeforeEach
    void startBrowser() throws IOException {
        browser = Chromium.start(directory);
        browser.resize(1400, 900);
    }

    @AfterEach
    void stopBrowser() {
        browser.close();
    }

    @Test
    void anOpenPageEndsWithExplodedRunsAsDivergedAndKeptRunsHavePages() throws IOException {
        String grid = "batch.grid { algorithm = [qsgd, easgd], coupling.gain = %s }";
        assertThat(InProcess.run("batch", penguins(grid.formatted("[1, 400]")), "--out=" + directory, "--run-id=b")
                        .exitCode())
                .isZero();
        List<String> resumed =
                List.of("batch", penguins(grid.formatted("[1, 10, 100, 400]")), "--run-id=b", "--resume");
        try (WatchedJob job = WatchedJob.start(directory, "local[2]", resumed)) {
            browser.open(job.tab());
            job.process().endsWith(ExitCode.DONE);
        }

        assertThat(browser.text("#quorum-heading p")).startsWith("5 done, 3 diverged, 0 failed; finished");
        assertThat(browser.text("#quorum-verdict h3")).isEqualTo("Which is best");
        assertThat(browser.text("#quorum-report")).contains("The report is at", directory + "/b/report.html");
        String verdict = browser.text("#quorum-verdict");
        assertThat(verdict)
                .contains(
                        "algorithm=qsgd, coupling.gain=400 (diverged)",
                        "algorithm=easgd, coupling.gain=100 (diverged)");
        assertThat(texts("#quorum-sweep .lost title")).hasSize(3);
        assertThat(texts("#quorum-ranking td[data-key=rank]")).containsExactly("1", "2", "3", "4", "5", "–", "–", "–");
        assertThat(texts("#quorum-ranking ul.runs a")).hasSize(8);
        browser.screenshot(SCREENSHOTS.resolve("exploded.png"));
        browser.open(directory.resolve("b/report.html").toUri().toString());
        assertThat(browser.text("#quorum-verdict")).isEqualTo(verdict);

        RunFiles trained = new RunFiles(directory.resolve("b/algorithm=qsgd,coupling.gain=10"));
        Object application = Objects.requireNonNull(trained.manifest().cluster().get("application_id"));
        try (WatchedJob history = WatchedJob.history(directory, application)) {
            browser.open(history.tab());
            browser.await(
                    "document.querySelector('#quorum-ranking a') && document.querySelector('#quorum-best .uplot')");
            browser.evaluate("document.querySelector('#quorum-ranking th[data-key=name] button').click()");
            browser.evaluate("document.querySelector('#quorum-best [role=group]').focus()");
            browser.press("+");
            browser.await("Charts.view()");
            String zoom = browser.evaluate("String(Charts.view())").asText();
            List<String> order = texts("#quorum-ranking td[data-key=name]");
            browser.evaluate("[...document.querySelectorAll('#quorum-ranking ul.runs a')]"
                    + ".find(link => link.textContent === 'algorithm=qsgd,coupling.gain=1').click()");
            browser.await(
                    "document.querySelector('#quorum-delivered') && document.querySelector('[aria-label=Loss] .uplot')");
            assertThat(browser.text("#quorum-heading h2")).isEqualTo("algorithm=qsgd,coupling.gain=1 done");
            assertThat(texts("#quorum-rows tbody tr")).hasSize(25);
            browser.evaluate("document.querySelector('#quorum-links a').click()");
            browser.await("document.querySelector('#quorum-ranking a') && String(Charts.view()) === '" + zoom + "'");
            assertThat(texts("#quorum-ranking td[data-key=name]"))
                    .isEqualTo(order)
                    .first()
                    .asString()
                    .startsWith("algorithm=easgd");
        }
    }

    @Test
    void twoRunsHaveTheirNamesTheStatedDifferenceAndTheTimeThatTheyTrained() throws IOException {
        String file = penguins("");
        InProcess.run("train", file, "--set=epochs=20", "--out=" + directory, "--run-id=short");
        InProcess.run("train", file, "--set=epochs=60", "--out=" + directory, "--run-id=long");
        RunFiles first = new RunFiles(directory.resolve("short"));
        String manifest = Files.readString(directory.resolve("short/manifest.json"));
        for (var time : List.of(
                first.manifest().start(),
                Objects.requireNonNull(first.manifest().end()))) {
            manifest = manifest.replace(
                    time.toString(), time.minus(Duration.ofHours(2)).toString());
        }
        Files.writeString(directory.resolve("short/manifest.json"), manifest);

        Path report = directory.resolve("two.html");
        InProcess.run("report", directory + "/short", directory + "/long", "--to=" + report);
        browser.open(report.toUri().toString());

        assertThat(texts("#quorum-ranking td[data-key=name]")).containsExactly("long (epochs=60)", "short (epochs=20)");
        assertThat(texts("#quorum-ranking td[data-key=epoch]"))
                .hasSize(2)
                .last()
                .asString()
                .startsWith((int) Objects.requireNonNull(first.summary().delivered())
                                .epoch() + "");
        assertThat(browser.text("#quorum-heading p")).matches(".*, took (\\d+ s|\\d\\.\\d min)");
        assertThat(texts("#quorum-sweep svg")).isEmpty();
    }

    @Test
    void theDensitiesOfTwoWellsLieWhereTheSimulationsEnded() throws IOException {
        Path file = Files.writeString(directory.resolve("wells.conf"), """
                agents = 20
                simulation { expression = "(x^2 - 1)^2", gains = [0, 10, 300], noise = 3, noise-distribution = gaussian }
                """);
        InProcess.run("simulate", file.toString(), "--out=" + directory, "--run-id=wells");
        browser.open(directory.resolve("wells/report.html").toUri().toString());
        browser.screenshot(SCREENSHOTS.resolve("wells.png"));

        assertThat(texts("tbody td")).doesNotContain("NaN", "Infinity");
        assertThat(texts("tbody td:last-child")).containsExactly("0 %", "0 %", "100 %");
        assertThat(texts("svg text")).contains("agents", "quorum").doesNotContain("smoothed loss");
        List<Row> coupled = new RunFiles(directory.resolve("wells"))
                .rows(DensityTable.SCHEMA).stream()
                        .filter(row -> row.number(DensityTable.GAIN) == 10)
                        .toList();
        double step = coupled.get(1).number(DensityTable.X) - coupled.get(0).number(DensityTable.X);
        assertThat(coupled.stream()
                        .filter(row -> Math.abs(Math.abs(row.number(DensityTable.X)) - 1) < 0.1)
                        .mapToDouble(row -> step * row.number(DensityTable.QUORUM))
                        .sum())
                .as("the share of the quorum's density in the wells")
                .isBetween(0.99, 1.01);
    }

    private String penguins(String more) throws IOException {
        String text = Files.readString(JobProcess.REPOSITORY.resolve("conf/penguins.conf"));
        return Files.writeString(
                        directory.resolve("penguins.conf"),
                        text.replace("examples/", JobProcess.REPOSITORY + "/examples/") + more)
                .toString();
    }

    private List<String> texts(String selector) {
        List<String> texts = new ArrayList<>();
        browser.evaluate("[...document.querySelectorAll('" + selector + "')].map(node => node.textContent)")
                .forEach(text -> texts.add(text.asText()));
        return texts;
    }
}
