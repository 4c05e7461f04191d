package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.Restart;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Summary;
import org.quorumsgd.ui.Chromium;

/** Whatever happens to a run, the console, a tab that stays open, the History Server and the report say the same of it. */
@Tag("browser")
final class OneAccountIT {
    private static final Path SCREENSHOTS = Path.of("target/screenshots");
    private static final Path PENGUINS = JobProcess.REPOSITORY.resolve("conf/penguins.conf");
    private static final String DIGITS = """
            agents = 2, batch-size = 16, model { preset = mlp, hidden = [8] }, coupling.gain = 1, learning-rate.initial = 0.02
            probe.every-epochs = 0, theory.lanczos-steps = 0, log.every-rounds = 7
            """;
    private static final List<String> FIGURES =
            List.of("train loss", "validation loss", "validation error", "test loss", "test error", "spread");
    private static final Pattern FIGURE = Pattern.compile("  (" + String.join("|", FIGURES) + ") +(\\S+)");

    /** What a page says of a run, by the name of a tile or of a part. The planned rounds are left out, which only the application knows. */
    private static final String ACCOUNT = """
            ({
              ...Object.fromEntries([...document.querySelectorAll('[data-tile]')].map(tile => [tile.dataset.tile, tile.textContent.split(' / ')[0]])
                .filter(([name]) => name !== 'most often slowest')),
              ...Object.fromEntries(['failure', 'outcome', 'resumptions', 'time'].map(part => [part, document.getElementById('quorum-' + part)?.textContent ?? ''])),
              state: document.querySelector('#quorum-heading .state').textContent,
              marks: document.querySelector('[aria-label=Loss]').ariaDescription ?? '',
            })""";

    @TempDir
    private Path directory;

    private Chromium browser;
    private final List<Story> stories = new ArrayList<>();

    private record Story(
            String id, Object application, List<String> console, Summary summary, Map<String, String> page) {}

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
    void ofRunsThatAreDoneDivergedInterruptedResumedAndRestarted() throws IOException {
        String digits =
                Files.writeString(directory.resolve("digits.conf"), DIGITS).toString();
        String penguins = Files.writeString(
                        directory.resolve("penguins.conf"),
                        Files.readString(PENGUINS).replace("examples/", JobProcess.REPOSITORY + "/examples/"))
                .toString();
        Story done = watch("done", "local[2]", List.of(digits, "--set=rounds=60"), ExitCode.DONE, job -> {});
        Story diverged =
                watch("wild", "local[2]", List.of(penguins, "--set=coupling.gain=400"), ExitCode.DIVERGED, job -> {});
        List<String> longer = List.of(penguins, "--set=epochs=500", "--resume");
        Story interrupted = watch("r", "local[2]", longer, ExitCode.INTERRUPTED, job -> {
            job.await("some rounds", () -> files("r").roundsSoFar() >= 10);
            job.signal("TERM");
        });
        Story resumed = watch("r", "local[2]", longer, ExitCode.DONE, job -> {});
        List<String> packed =
                List.of(digits, "--set=rounds=6000", "--set=placement=packed", "--set=checkpoint.every-rounds=500");
        Story restarted = watch("killed", "local-cluster[1,2,1024]", packed, ExitCode.DONE, job -> {
            job.await("a checkpoint", () -> files("killed").roundsSoFar() >= 100);
            job.executors().forEach(ProcessHandle::destroyForcibly);
        });

        assertThat(done.page).containsEntry("rounds", "60").containsKeys("test loss", "test error");
        assertThat(diverged.page.get("failure")).contains("the training loss has exploded", "lower the learning rate");
        assertThat(interrupted.page.get("failure")).contains("--run-id r --resume");
        assertThat(resumed.page.get("marks"))
                .startsWith("resumed at round " + interrupted.summary.rounds() + ", chosen model");
        assertThat(resumed.page.get("time")).contains("rounds before resuming");
        assertThat(resumed.summary.seconds()).isGreaterThan(interrupted.summary.seconds());
        Restart restart =
                Objects.requireNonNull(restarted.summary.faults()).restarts().get(0);
        assertThat(restart.cause()).matches("Executor 0 on \\S+ is lost \\(.+\\)");
        assertThat(restart.afterRound()).isPositive();
        assertThat(restarted.page.get("failure")).contains(restart.sentence(1));
        assertThat(restarted.page.get("marks")).isEqualTo("restarted at round " + restart.afterRound());
        assertThat(restarted.console).anyMatch(line -> line.contains(restart.sentence(1)));

        try (WatchedJob history = WatchedJob.history(directory, done.application)) {
            for (Story story : stories) {
                browser.open(history.tabOf(story.application) + "run/?id=" + story.id);
                assertThat(account(story.summary, "history")).isEqualTo(story.page);
                assertCurveIsWhole(story);
            }
            browser.open(history.tabOf(interrupted.application) + "run/?id=r");
            browser.await("document.querySelector('#quorum-continued a')");
            browser.screenshot(SCREENSHOTS.resolve("account-continued.png"));
            assertThat(browser.text("#quorum-continued a")).isEqualTo(resumed.application);
            browser.evaluate("document.querySelector('#quorum-continued a').click()");
            assertThat(account(resumed.summary, "followed")).isEqualTo(resumed.page);
        }
    }

    /** Trains with the run's page open, and compares what that says after the job's end with the console and the report. */
    private Story watch(String id, String master, List<String> arguments, ExitCode end, Consumer<JobProcess> meanwhile)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("train", "--run-id=" + id));
        command.addAll(arguments);
        List<String> console = new ArrayList<>();
        try (WatchedJob job = WatchedJob.start(directory, master, command)) {
            browser.open(job.tab() + "run/?id=" + id);
            meanwhile.accept(job.process());
            job.process().endsWith(end);
            console.addAll(job.process().out());
            console.addAll(job.process().err());
        }
        Summary summary = files(id).summary();
        Story story = new Story(
                id,
                Objects.requireNonNull(files(id).manifest().cluster().get("application_id")),
                console,
                summary,
                account(summary, id + "-tab"));
        assertThat(browser.text("#quorum-report"))
                .isEqualTo("Its report is at " + directory.resolve(id + "/report.html"));
        assertThat(browser.evaluate(
                                "[...document.querySelectorAll('#quorum-failure .warning')].every(each => getComputedStyle(each).fontWeight === '600')")
                        .asBoolean())
                .as("warnings stand out")
                .isTrue();
        assertConsoleAgrees(story);
        browser.open(directory.resolve(id + "/report.html").toUri().toString());
        assertThat(account(summary, id + "-report")).isEqualTo(story.page);
        stories.add(story);
        return story;
    }

    private Map<String, String> account(Summary summary, String place) throws IOException {
        String state = summary.forPage().get("status") + "";
        browser.await("document.querySelector('#quorum-heading .state')?.textContent === '" + state
                + "' && document.querySelector('[aria-label=Loss]')");
        browser.screenshot(SCREENSHOTS.resolve("account-" + state + "-" + place + ".png"));
        Map<String, String> account = new LinkedHashMap<>();
        browser.evaluate(ACCOUNT)
                .properties()
                .forEach(part -> account.put(part.getKey(), part.getValue().asText()));
        return account;
    }

    private static void assertConsoleAgrees(Story story) {
        Map<String, String> page = story.page;
        String ending =
                page.get("state") + " after " + page.getOrDefault("rounds", "").replace(",", "") + " rounds";
        assertThat(story.console).anyMatch(line -> line.startsWith(ending));
        List<String> printed = new ArrayList<>();
        for (String line : story.console) {
            Matcher figure = FIGURE.matcher(line);
            if (figure.matches()) {
                printed.add(figure.group(1));
                double value = Double.parseDouble(figure.group(2));
                assertThat(Double.parseDouble(
                                page.getOrDefault(figure.group(1), "NaN").replace(",", "")))
                        .as(line)
                        .isCloseTo(value, within(1e-4 + 1e-3 * value));
            } else if (line.matches("Diverged in .*|To continue .*|If the data .*")) {
                assertThat(page.get("failure")).contains(line);
            }
        }
        // A finished run on a table prints its metrics in place of its losses.
        boolean printsMetrics = story.console.stream().anyMatch(line -> line.matches("On \\d+ test rows.*"));
        assertThat(printed)
                .containsAll(
                        printsMetrics
                                ? List.of("spread")
                                : FIGURES.stream().filter(page::containsKey).toList());
    }

    /** The plotted rounds are those of rounds.csv, up to the end of the story. */
    private void assertCurveIsWhole(Story story) {
        List<Long> rounds = browser.evaluate(
                        "fetch(document.querySelector('#quorum-links a[href*=csv]').href).then(answer => answer.text())")
                .asText()
                .lines()
                .skip(1)
                .map(line -> Long.valueOf(line.substring(0, line.indexOf(','))))
                .toList();
        assertThat(rounds)
                .isNotEmpty()
                .containsExactlyElementsOf(files(story.id).rows(RoundsTable.SCHEMA).stream()
                        .map(row -> row.whole(RoundsTable.ROUND))
                        .filter(round -> round <= story.summary.rounds())
                        .toList());
    }

    private RunFiles files(String id) {
        return new RunFiles(directory.resolve(id));
    }
}
