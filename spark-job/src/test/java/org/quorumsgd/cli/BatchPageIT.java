package org.quorumsgd.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.plugin.DriverPlugin;
import org.apache.spark.api.plugin.ExecutorPlugin;
import org.apache.spark.api.plugin.SparkPlugin;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.ui.Chromium;

/** Follows a batch of three algorithms and three seeds in a browser, and then looks at every other view of it; screenshots in target/screenshots. */
@Tag("browser")
final class BatchPageIT {
    private static final Path SCREENSHOTS = Path.of("target/screenshots");

    /** It is longer than a chart is wide. */
    private static final String LOCAL =
            "local-sgd-which-averages-its-agents-after-every-eighth-step-and-does-nothing-in-between";

    private static final List<String> GROUPS = List.of("qsgd", LOCAL, "easgd");
    private static final String HELD = LOCAL + ",seed=2";
    private static final CompletableFuture<Boolean> MAY_TRAIN = new CompletableFuture<>();

    @TempDir
    private Path directory;

    /** Holds the tasks of one run, so that the batch stays in its middle for as long as the test looks. */
    public static final class Hold implements SparkPlugin {
        @Override
        public @Nullable DriverPlugin driverPlugin() {
            return null;
        }

        @Override
        public ExecutorPlugin executorPlugin() {
            return new ExecutorPlugin() {
                @Override
                public void onTaskStart() {
                    if (HELD.equals(TaskContext.get().getLocalProperty("quorum.run"))) {
                        MAY_TRAIN.join();
                    }
                }
            };
        }
    }

    /** Holds the batch at its closing table, while its application is still up. */
    private static final class Console extends PrintStream {
        private final List<String> lines = Collections.synchronizedList(new ArrayList<>());
        private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

        Console() {
            super(OutputStream.nullOutputStream(), true, UTF_8);
        }

        @Override
        public void println(String line) {
            if (line.startsWith("Mean ±")) {
                mayEnd.join();
            }
            lines.add(line);
        }
    }

    @Test
    void everyViewHasTheRankingOfTheDeliveredModels() throws Exception {
        Console console = new Console();
        try (Chromium browser = Chromium.start(directory)) {
            browser.resize(1400, 900);
            List<String> live = follow(browser, console);

            List<String> ranked = GROUPS.stream()
                    .sorted(Comparator.comparingDouble(this::meanLoss))
                    .toList();
            assertThat(texts(browser, "td[data-key=name]")).isEqualTo(ranked);
            for (int at = 0; at < ranked.size(); at++) {
                String mean = texts(browser, "td[data-key=result]").get(at).replaceFirst(" .*", "");
                double lastDigit = Math.pow(10, mean.indexOf('.') + 1 - mean.length());
                assertThat(Double.parseDouble(mean)).isCloseTo(meanLoss(ranked.get(at)), within(lastDigit));
            }
            String verdict = browser.text("#quorum-verdict .first");
            assertThat(verdict).startsWith(ranked.get(0) + " is best: validation loss ");

            browser.open(directory.resolve("b/report.html").toUri().toString());
            assertThat(ranking(browser)).isEqualTo(live);
            assertThat(inHistory(browser)).isEqualTo(live);

            assertThat(InProcess.run("export", directory + "/b", "--to=" + directory + "/exported")
                            .exitCode())
                    .isZero();
            List<Map<String, String>> notebook = ExecutedNotebook.of(directory.resolve("exported/runs.ipynb"))
                    .table(1);
            assertThat(notebook).extracting(row -> row.get("group")).isEqualTo(ranked);
            assertThat(notebook)
                    .allSatisfy(row -> assertThat(Double.parseDouble(row.get("mean")))
                            .isCloseTo(meanLoss(row.getOrDefault("group", "")), within(1e-5)));
            assertThat(directory.resolve("exported/runs.ipynb")).content().contains(verdict);

            JsonNode sent =
                    new ObjectMapper().readTree(directory.resolve("sent.json").toFile());
            assertThat(sent.get("ranking").findValuesAsText("group")).isEqualTo(ranked);
            assertThat(sent.at("/verdict/0").asText()).isEqualTo(verdict);
            assertThat(console.lines).contains(verdict);
            assertThat(console.lines.stream().filter(line -> line.matches("  \\S+ +[123] +3 .*")))
                    .extracting(line -> line.strip().replaceFirst(" .*", ""))
                    .isEqualTo(ranked);
        }
    }

    /** Trains the batch, and returns the ranking that its page has come to without being loaded again. */
    private List<String> follow(Chromium browser, Console console) throws Exception {
        Path file = Files.writeString(directory.resolve("b.conf"), """
                placement = spread, agents = 2, epochs = 2, batch-size = 32, model.hidden = [16], theory.lanczos-steps = 0
                batch {
                  runs = [{ label = qsgd }, { label = %s, algorithm = local-sgd, coupling.period = 8 }, { label = easgd, algorithm = easgd }]
                  grid.seed = [1, 2, 3]
                }
                """.formatted(LOCAL));
        int port = FreePort.find();
        Map<String, String> settings = Map.of(
                "spark.master", "local[2]",
                "spark.ui.enabled", "true",
                "spark.ui.port", "" + port,
                "spark.plugins", Hold.class.getName(),
                "spark.driver.host", "127.0.0.1",
                "spark.driver.bindAddress", "127.0.0.1");
        PrintStream out = System.out;
        settings.forEach(System::setProperty);
        System.setOut(console);
        CompletableFuture<Integer> batch = CompletableFuture.supplyAsync(() -> Quorum.execute(
                "batch",
                file.toString(),
                "--out=" + directory,
                "--run-id=b",
                "--parallel=1",
                "--notify=cat >" + directory + "/sent.json"));
        try {
            String tab = "http://127.0.0.1:" + port + "/quorum/";
            while (!answers(tab)) {
                assertThat(batch).isNotDone();
                Thread.sleep(100);
            }
            browser.open(tab);
            lookAtTheMiddle(browser);
            MAY_TRAIN.complete(true);
            browser.await("document.querySelector('#quorum-next')");
            assertThat(browser.text("#quorum-heading p")).startsWith("9 done, 0 diverged, 0 failed; finished");
            assertThat(browser.evaluate("document.querySelector('#quorum-tools input').value")
                            .asText())
                    .as("what the reader has chosen stays")
                    .isEqualTo("0.2");
            browser.screenshot(SCREENSHOTS.resolve("batch-ended.png"));
            return ranking(browser);
        } finally {
            MAY_TRAIN.complete(true);
            console.mayEnd.complete(true);
            int exitCode = batch.get();
            System.setOut(out);
            settings.keySet().forEach(System::clearProperty);
            assertThat(exitCode).as("%s", console.lines).isZero();
        }
    }

    private void lookAtTheMiddle(Chromium browser) throws IOException {
        browser.await(
                "document.querySelector('#quorum-heading p')?.textContent.startsWith('4 done, 0 diverged, 0 failed, 1 running, 4 waiting')");
        browser.await("document.querySelector('#quorum-running .run')?.textContent === '" + HELD + "'");
        assertThat(browser.text("#quorum-running")).containsPattern("The batchabout \\d.* left");
        assertThat(browser.text("#quorum-waiting")).contains(LOCAL + ",seed=3", "easgd,seed=1");
        assertThat(browser.text("#quorum-report")).contains(directory + "/b/report.html");
        assertThat(texts(browser, "td[data-key=rank]")).containsExactly("1", "2", "–");
        assertThat(texts(browser, "td[data-key=n]"))
                .containsExactlyInAnyOrder("3", "11 running, 1 waiting", "03 waiting");
        assertThat(texts(browser, "figcaption > span"))
                .extracting(String::strip)
                .containsExactlyInAnyOrder("Validation loss", "Train loss", "Spread of the agents");
        assertThat(texts(browser, "figure:first-child .u-series:not(.edge) .u-label"))
                .containsExactlyInAnyOrder("epochs", "qsgd", LOCAL);
        assertThat(texts(browser, "figure:first-child .edge .u-label"))
                .as("the band of three seeds")
                .containsExactly("qsgd", "qsgd");

        String drawing = "document.querySelectorAll('figure canvas')[1].toDataURL()";
        String rough = browser.evaluate(drawing).asText();
        browser.evaluate(
                "Object.assign(document.querySelector('#quorum-tools input'), {value: .2}).dispatchEvent(new Event('input'))");
        browser.await(drawing + " !== '" + rough + "'");
        browser.screenshot(SCREENSHOTS.resolve("batch-live.png"));
        for (int width : new int[] {400, 1400}) {
            browser.resize(width, 900);
            browser.await("[...document.querySelectorAll('.u-series:not(.edge) .u-label, figure canvas')].every(each =>"
                    + " each.getBoundingClientRect().right <= each.closest('figure').getBoundingClientRect().right)"
                    + " && document.documentElement.scrollWidth <= " + width);
        }
    }

    private List<String> inHistory(Chromium browser) throws IOException {
        int port = FreePort.find();
        String quorum = JobProcess.REPOSITORY.resolve("bin/quorum").toString();
        try (JobProcess history =
                JobProcess.start(directory, quorum, "history", "--port=" + port, "--out=" + directory)) {
            Object application = new RunFiles(directory.resolve("b/qsgd,seed=1"))
                    .manifest()
                    .cluster()
                    .get("application_id");
            String tab = "http://127.0.0.1:" + port + "/history/" + application + "/quorum/";
            history.await("the History Server has the batch", () -> answers(tab));
            browser.open(tab);
            List<String> ranking = ranking(browser);
            browser.screenshot(SCREENSHOTS.resolve("batch-history.png"));
            browser.evaluate("document.querySelector('td[data-key=n] a').click()");
            browser.await("document.querySelectorAll('#quorum td[data-key=id]').length === 3");
            browser.await("document.querySelector('.choice [aria-pressed=true]')?.textContent === 'epochs'");
            return ranking;
        }
    }

    /** Returns the verdict and the rows of the table. */
    private static List<String> ranking(Chromium browser) {
        browser.await("document.querySelectorAll('#quorum-ranking tbody tr').length === 3");
        return texts(browser, "#quorum-verdict p, #quorum-next p, #quorum-ranking tr");
    }

    private static List<String> texts(Chromium browser, String selector) {
        List<String> texts = new ArrayList<>();
        browser.evaluate("[...document.querySelectorAll('" + selector + "')].map(each => each.textContent)")
                .forEach(text -> texts.add(text.textValue()));
        return texts;
    }

    private double meanLoss(String group) {
        return IntStream.rangeClosed(1, 3)
                .mapToDouble(
                        seed -> Objects.requireNonNull(new RunFiles(directory.resolve("b/" + group + ",seed=" + seed))
                                .summary()
                                .validationLoss()))
                .average()
                .orElseThrow();
    }

    static boolean answers(String url) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK
                    && new String(connection.getInputStream().readAllBytes(), UTF_8).contains("quorum.js");
        } catch (IOException notYet) {
            return false;
        }
    }
}
