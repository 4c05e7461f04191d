package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.ui.Chromium;

@Tag("browser")
final class SweepPageIT {
    private static final Path SCREENSHOTS = Path.of("target/screenshots");

    @TempDir
    private Path directory;

    @Test
    void theDivergedCellsOfEasgdLieBeyondTheLimitInReportTabAndNotebook() throws Exception {
        String file = JobProcess.REPOSITORY.resolve("conf/phase-diagram.conf").toString();
        String quorum = JobProcess.REPOSITORY.resolve("bin/quorum").toString();
        InProcess batch = InProcess.run("batch", file, "--out=" + directory, "--run-id=b");
        assertThat(batch.out())
                .filteredOn(line -> line.matches("Warning.*EASGD is unstable.*"))
                .hasSize(1);

        int port = FreePort.find();
        try (Chromium browser = Chromium.start(directory);
                JobProcess history =
                        JobProcess.start(directory, quorum, "history", "--port=" + port, "--out=" + directory)) {
            open(browser, directory.resolve("b/report.html").toUri().toString());
            List<String> cells = told(browser, ".cell");
            assertThat(cells).hasSize(8 * 5);
            assertThat(told(browser, ".cell.lost")).hasSize(16).allMatch(cell -> cell.endsWith("unstable in theory"));
            assertThat(told(browser, ".cell.unstable:not(.lost)"))
                    .singleElement()
                    .asString()
                    .startsWith("coupling.gain = 8, agents = 4\n");
            assertThat(count(browser, "line.limit")).isEqualTo(8);
            browser.screenshot(SCREENSHOTS.resolve("phase-diagram.png"));

            choose(browser, "show", "diverged");
            assertThat(told(browser, ".cell.lost")).allMatch(cell -> cell.contains("share of diverged seeds: 1\n"));
            choose(browser, "show", "spread");
            choose(browser, "up", "");
            choose(browser, "agents", "8");
            assertThat(told(browser, "circle")).hasSize(5).allMatch(point -> point.contains("agents = 8\nspread: 0."));
            assertThat(List.of(count(browser, ".band"), count(browser, ".lost"), count(browser, ".limit")))
                    .containsExactly(1, 3, 1);
            browser.screenshot(SCREENSHOTS.resolve("sweep-curve.png"));

            walkToARunAndBack(browser, "Back to the comparison");
            Object application = new RunFiles(directory.resolve("b/coupling.gain=1,agents=2,seed=1"))
                    .manifest()
                    .cluster()
                    .get("application_id");
            String tab = "http://127.0.0.1:" + port + "/history/" + application + "/quorum/";
            history.await("the History Server has the batch", () -> BatchPageIT.answers(tab));
            open(browser, tab);
            assertThat(told(browser, ".cell")).isEqualTo(cells);
            walkToARunAndBack(browser, "The batch");
        }
        Files.write(
                SCREENSHOTS.resolve("sweep-notebook.png"), notebook().figures().get(0));
        assertThat(Files.readAllLines(directory.resolve("e/sweep.csv")))
                .hasSize(41)
                .first()
                .asString()
                .startsWith("coupling.gain,agents,result_mean");
    }

    @Test
    void theGainsOfSimulationsAreAnAxisAndFurtherOnesCanBeChosen() throws Exception {
        Path file = Files.writeString(directory.resolve("b.conf"), """
                algorithm = easgd
                simulation { loss = quadratic, gains = [1, 10, 60], simulations = 4, steps = 400 }
                batch.grid { agents = [2, 8], simulation.noise = [1, 100] }
                """);
        assertThat(InProcess.run("batch", file.toString(), "--out=" + directory, "--run-id=b")
                        .out())
                .anyMatch(line -> line.startsWith("agents=8, simulation.noise=1 is best: final loss"))
                .anyMatch(line -> line.startsWith("Some gains have diverged in agents=8, simulation.noise=1"));

        try (Chromium browser = Chromium.start(directory)) {
            open(browser, directory.resolve("b/report.html").toUri().toString());
            assertThat(browser.text("#quorum-sweep figcaption")).isEqualTo("Final loss over gain and agents");
            assertThat(told(browser, ".cell.lost"))
                    .singleElement()
                    .asString()
                    .startsWith("gain = 60, agents = 8")
                    .endsWith("unstable in theory");
            assertThat(told(browser, ".cell:not(.lost)")).hasSize(5).allMatch(cell -> cell.contains("noise = 1\n"));
            choose(browser, "across", "simulation.noise");
            choose(browser, "up", "gain");
            choose(browser, "agents", "2");
            assertThat(told(browser, ".cell"))
                    .hasSize(6)
                    .allMatch(cell -> cell.contains("agents = 2") && !cell.contains("diverged"));
        }
        assertThat(notebook().figures()).hasSize(2);
    }

    private static void walkToARunAndBack(Chromium browser, String back) throws IOException {
        choose(browser, "up", "agents");
        choose(browser, "show", "result");
        browser.evaluate("document.querySelector('select[aria-label=show]').focus()");
        browser.press("ArrowDown");
        browser.await("document.activeElement.value === 'spread' && document.querySelector('svg[aria-label=spread]')");
        browser.evaluate("document.querySelector('.cell[aria-label=\"coupling.gain = 1, agents = 2\"]').focus()");
        browser.press("Enter");
        browser.evaluate("document.querySelector('#quorum-ranking td[data-key=result]').click()");
        browser.evaluate("document.querySelector('#quorum-ranking input[type=checkbox]').click()");
        browser.await("document.querySelector('#quorum-ranking details[open] a')");
        browser.screenshot(SCREENSHOTS.resolve("opened-cell.png"));

        browser.evaluate("document.querySelector('#quorum-sweep .opened a').click()");
        browser.await(
                "document.querySelector('#quorum-words')?.textContent.includes('Run coupling.gain=1,agents=2,seed=1,')");
        assertThat(browser.text("#quorum-links a")).isEqualTo(back);
        browser.evaluate("document.querySelector('#quorum-links a').click()");

        browser.await(
                "document.querySelector('svg[aria-label=spread]') && document.querySelector('#quorum-sweep .opened')");
        browser.await("document.querySelector('#quorum-ranking details[open] a')");
        browser.await("document.querySelector('#quorum-ranking input[type=checkbox]').checked === false");
    }

    private ExecutedNotebook notebook() throws IOException, InterruptedException {
        assertThat(InProcess.run("export", directory + "/b", "--to=" + directory + "/e")
                        .exitCode())
                .isZero();
        return ExecutedNotebook.of(directory.resolve("e/runs.ipynb"));
    }

    private static void open(Chromium browser, String address) {
        browser.resize(1000, 1300);
        browser.open(address);
        browser.await("document.querySelector('#quorum-sweep .cell')");
    }

    private static void choose(Chromium browser, String name, String value) {
        browser.evaluate("(select => { select.value = '" + value + "'; select.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('#quorum-sweep select[aria-label=\"" + name + "\"]'))");
    }

    private static int count(Chromium browser, String selector) {
        return browser.evaluate("document.querySelectorAll('#quorum-sweep " + selector + "').length")
                .asInt();
    }

    /** Returns the tooltips. */
    private static List<String> told(Chromium browser, String selector) {
        List<String> texts = new ArrayList<>();
        browser.evaluate("[...document.querySelectorAll('#quorum-sweep " + selector
                        + " title')].map(title => title.textContent)")
                .forEach(text -> texts.add(text.asText()));
        return texts;
    }
}
