package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.event.RunEnded;
import org.quorumsgd.event.RunStarted;
import org.quorumsgd.event.RunSummarized;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.ui.Chromium;
import org.quorumsgd.ui.QuorumPlugin;

/** The final evaluation of runs on a table: the file, the terminal, and the report and the tab in a browser. */
@Tag("browser")
final class ModelReportIT {
    private static final String CLASS = "</script><b>yes";
    private static final String COLUMN = "<i>signal";

    @TempDir
    private Path directory;

    @Test
    void aRunWithATimeColumnShowsItsLossOverTime() throws IOException {
        String configuration = LossOverTimeTest.drifting(directory).toString();
        InProcess run = InProcess.run("train", configuration, "--out=" + directory, "--run-id=run");
        assertThat(run.exitCode()).as("%s", run).isZero();

        try (Chromium browser = Chromium.start(directory)) {
            browser.open(directory.resolve("run/report.html").toUri().toString());
            browser.await("document.querySelectorAll('[data-figure=over-time] circle').length === 14");
            assertThat(browser.text("[data-figure=over-time] .test circle:last-child title"))
                    .startsWith("30 test examples from 2024-04-07 to 2024-04-09: ");
        }
    }

    @Test
    void aClassifiersReportIsReproducibleAndShowsNamesAsText() throws IOException {
        Training training =
                training("class", "model.preset = table, groups = 2, selection { keep = best, models = 2 }");
        InProcess run = training.run("packed");
        assertThat(run.exitCode()).as("%s", run).isZero();
        assertThat(training.run("spread", "--set=placement=spread").exitCode()).isZero();

        RunFiles files = training.files("packed");
        EvaluationReport report = report(files);
        assertThat(files.bytes(EvaluationReport.FILE))
                .isEqualTo(training.files("spread").bytes(EvaluationReport.FILE));
        assertThat(Objects.requireNonNull(files.summary().delivered()).members())
                .isEqualTo(4);
        assertThat(report.split()).isEqualTo("test");
        assertThat(report.metrics().get(0).model())
                .isCloseTo(Objects.requireNonNull(files.summary().testLoss()), within(1e-9));
        assertThat(files.summary().beatsConstant()).isTrue();
        assertThat(run.out()).noneMatch(line -> line.contains("constant prediction"));

        try (Chromium browser = Chromium.start(directory)) {
            browser.open(files.directory().resolve("report.html").toUri().toString());
            browser.await("document.querySelectorAll('#quorum-model figure').length === 8");
            assertThat(browser.text("[data-figure=dependence] figcaption")).startsWith(COLUMN);
            assertThat(browser.text("#quorum-delivered"))
                    .contains("epoch "
                            + Objects.requireNonNull(files.summary().delivered())
                                    .epochText() + " of");
            assertThat(browser.text("[data-figure=confusion] thead th")).isEqualTo(CLASS);
            assertThat(browser.text("[data-figure=importance] .name")).isEqualTo(COLUMN);
            assertThat(Double.parseDouble(browser.text("[data-tile=\"test loss\"]")))
                    .isCloseTo(report.metrics().get(0).model(), within(1e-4));
            assertThat(Double.parseDouble(
                            browser.text("[data-tile=\"examples/s\"]").replace(",", "")))
                    .isCloseTo(Objects.requireNonNull(files.summary().imagesPerSecond()), within(1.0));

            String inReport = browser.text("#quorum-model");
            assertThat(modelInTab(browser, files)).isEqualTo(inReport);
        }
    }

    @Test
    void theTrainingAndItsSynchronizationStandAboveTheConfusionMatrix() throws IOException {
        Training training = training("class", "probe.every-epochs = 1");
        assertThat(training.run("run").exitCode()).isZero();

        try (Chromium browser = Chromium.start(directory)) {
            browser.open(directory.resolve("run/report.html").toUri().toString());
            browser.await("document.querySelector('[data-figure=confusion]')");
            String above = browser.evaluate("""
                    const edge = node => node.getBoundingClientRect().top;
                    [...document.querySelectorAll('figure:has(canvas) figcaption')]
                      .filter(caption => edge(caption) < edge(document.querySelector('[data-figure=confusion]')))
                      .map(caption => caption.textContent).join()
                    """).textValue();
            assertThat(above)
                    .contains("Loss", "Spread of the agents", "Spread of each layer", "Distortion of", "Noise of");
        }
    }

    /** Opens the page of a run that is still going on, ends it with the results of a real one, and returns the model's section. */
    private static String modelInTab(Chromium browser, RunFiles run) {
        SparkContext context = new SparkContext(QuorumPlugin.addTo(new SparkConf()
                .setMaster("local[1]")
                .setAppName("tab")
                .set("spark.ui.port", "0")
                .set("spark.driver.host", "127.0.0.1")
                .set("spark.driver.bindAddress", "127.0.0.1")));
        try {
            context.listenerBus()
                    .post(new RunStarted("run", "run", "qsgd", 2, 1, 10, "", 1, RunStarted.Origin.UNKNOWN));
            browser.open("http://127.0.0.1:" + context.ui().get().boundPort() + "/quorum/run/?id=run");
            browser.await("document.querySelector('#quorum-heading h2')");
            context.listenerBus()
                    .post(new RunSummarized(
                            "run",
                            new String(run.bytes("summary.json"), StandardCharsets.UTF_8),
                            new String(run.bytes(EvaluationReport.FILE), StandardCharsets.UTF_8)));
            context.listenerBus().post(new RunEnded("run", "done", "", 2));
            browser.await(
                    "getComputedStyle(document.querySelector('#quorum-model .charts') ?? document.body).display === 'flex'");
            return browser.text("#quorum-model");
        } finally {
            context.stop();
        }
    }

    @Test
    void aModelOfNoiseIsSaidToBeNoBetterThanAConstant() throws IOException {
        Training training = training("noise", "model.loss = squared, data.test-fraction = 0");
        InProcess run = training.run("run");

        RunFiles files = training.files("run");
        String warning = "The model is no better than a constant prediction: its validation RMSE is ";
        assertThat(run.out()).as("%s", run).last().asString().startsWith("Warning: " + warning);
        assertThat(files.summary().beatsConstant()).isFalse();
        assertThat(report(files).calibration())
                .allSatisfy(bin -> assertThat(bin.observed()).isBetween(1_000.0, 1_100.0));
        try (Chromium browser = Chromium.start(directory)) {
            browser.open(files.directory().resolve("report.html").toUri().toString());
            browser.await("document.querySelector('[data-figure=residuals] rect')");
            assertThat(browser.text("#quorum-outcome .warning")).startsWith(warning);
        }
    }

    /** The class follows one column; the other label is noise between 1,000 and 1,100. */
    private Training training(String label, String more) throws IOException {
        Random random = new Random(3);
        StringBuilder csv = new StringBuilder("other," + COLUMN + ",class,noise\n");
        for (int row = 0; row < 400; row++) {
            double signal = random.nextGaussian();
            csv.append(String.format(
                    Locale.ROOT,
                    "%.4f,%.4f,%s,%.2f\n",
                    random.nextGaussian(),
                    signal,
                    signal > 0 ? CLASS : "no",
                    1_000 + 100 * random.nextDouble()));
        }
        Path table = Files.writeString(directory.resolve("table.csv"), csv);
        return Training.of(directory, """
                agents = 2, batch-size = 8, epochs = 10, coupling.period = 15, probe.every-epochs = 0, theory.lanczos-steps = 0
                learning-rate.initial = 0.02, model { preset = mlp, hidden = [32] }
                data { format = table, path = "%s", label-column = %s, features = [other, "%s"] }
                %s
                """.formatted(table, label, COLUMN, more));
    }

    private static EvaluationReport report(RunFiles run) {
        return EvaluationReport.fromJson(EvaluationReport.FILE, run.bytes(EvaluationReport.FILE));
    }
}
