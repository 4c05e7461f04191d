package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.hadoop.yarn.api.records.ApplicationReport;
import org.apache.hadoop.yarn.api.records.YarnApplicationState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.ui.Chromium;

/** The tab where clusters put it: behind YARN's proxy, and in a History Server that reads an object store. */
@Tag("browser")
final class TabOnClustersIT {
    private static final Path SCREENSHOTS = Path.of("target/screenshots");
    private static final String QUADRATIC =
            "problem = quadratic, agents = 2, log.every-rounds = 20, evaluation.every-epochs = 1000\n";

    @TempDir
    private Path directory;

    @Test
    void throughYarnsProxyAPageFollowsARunToItsEnd() throws IOException {
        Path file =
                Files.writeString(directory.resolve("run.conf"), QUADRATIC + "rounds = 1000000, placement = spread");
        try (YarnCluster cluster = YarnCluster.start(directory);
                Chromium browser = Chromium.start(directory)) {
            List<String> options = new ArrayList<>(cluster.sparkOptions(JobProcess.localOptions()));
            options.addAll(List.of("--conf", "spark.ui.enabled=true", "--conf", "spark.executor.instances=1"));
            List<String> command = new ArrayList<>(List.of("env", "HADOOP_CONF_DIR=" + cluster.conf()));
            command.addAll(JobProcess.submission(directory, "yarn", options));
            command.addAll(List.of("train", file.toString(), "--out", cluster.uri("/runs"), "--run-id=r"));
            try (JobProcess job = JobProcess.start(directory, command.toArray(String[]::new))) {
                job.await("the application", () -> !running(cluster).isEmpty());
                String proxy = running(cluster).get(0).getTrackingUrl();
                assertThat(proxy).matches("http://.*/proxy/application_\\d+_\\d+/");

                browser.resize(1400, 900);
                browser.open(WatchedJob.answering(job, proxy + "quorum/").tab());
                browser.await("document.querySelector('#quorum tbody a')");
                browser.evaluate("document.querySelector('#quorum tbody a').click()");
                browser.await("document.querySelector('[aria-label=Loss] .uplot')");
                assertThat(browser.evaluate("location.href").asText()).isEqualTo(proxy + "quorum/run/?id=r");
                assertThat(browser.text("#quorum-heading .state")).isEqualTo("running");
                browser.evaluate("document.body.append(Quorum.el('iframe', {src: '../runs/'}))");
                browser.await("frames[0].document.querySelector('#quorum tbody a')");
                job.signal("TERM");
                cluster.endsWith(job, ExitCode.INTERRUPTED);
            }

            browser.await(
                    "frames[0].document.querySelector('#quorum-trouble')?.textContent.startsWith('The application has ended')");
            assertThat(browser.evaluate("document.querySelector('#quorum-trouble') === null")
                            .asBoolean())
                    .as("the run's page has the last state")
                    .isTrue();
            browser.screenshot(SCREENSHOTS.resolve("yarn.png"));
            assertThat(browser.text("#quorum-heading .state")).isEqualTo("interrupted");
            assertThat(browser.text("[data-tile=rounds]").replace(",", ""))
                    .startsWith(cluster.copyOf("/runs/r").summary().rounds() + " / ");
        }
    }

    private static List<ApplicationReport> running(YarnCluster cluster) {
        try {
            return cluster.applications().stream()
                    .filter(each -> each.getYarnApplicationState() == YarnApplicationState.RUNNING)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The run is resumed, and no file beside the logs tells the server of that. */
    @Test
    void aHistoryServerReadsLogsFromAnObjectStoreAndLeadsFromAnInterruptedRunToItsEnd() throws IOException {
        Path file = Files.writeString(directory.resolve("run.conf"), QUADRATIC + "rounds = 1000000");
        String logs = ObjectStore.BUCKET + "/logs";
        String runs = ObjectStore.BUCKET + "/runs";
        try (ObjectStore store = ObjectStore.start(directory);
                Chromium browser = Chromium.start(directory)) {
            store.put(Files.createDirectory(directory.resolve("empty")), logs);
            List<String> options =
                    new ArrayList<>(JobProcess.localOptions(ObjectStore.client().toArray(Path[]::new)));
            store.settings().forEach((key, value) -> options.addAll(List.of("--conf", key + "=" + value)));
            options.addAll(List.of("--conf", "spark.eventLog.enabled=true", "--conf", "spark.eventLog.dir=" + logs));
            List<String> command = new ArrayList<>(JobProcess.submission(directory, "local[2]", options));
            command.addAll(List.of(
                    "train",
                    file.toString(),
                    "--out",
                    runs,
                    "--run-id=r",
                    "--resume",
                    "--set=checkpoint.every-rounds=500"));
            try (JobProcess job = JobProcess.start(directory, command.toArray(String[]::new))) {
                job.await(
                        "a checkpoint",
                        () -> !store.names(runs + "/*/checkpoints/*").isEmpty());
                job.signal("TERM");
                job.endsWith(ExitCode.INTERRUPTED);
            }
            RunFiles interrupted = store.copyOf(runs + "/r");
            long rounds = interrupted.summary().rounds();
            command.add("--set=rounds=" + (rounds + 100));
            try (JobProcess job = JobProcess.start(directory, command.toArray(String[]::new))) {
                job.endsWith(ExitCode.DONE);
            }

            int port = FreePort.find();
            String tab = "http://127.0.0.1:" + port + "/history/"
                    + interrupted.manifest().cluster().get("application_id") + "/quorum/";
            try (WatchedJob history = WatchedJob.answering(historyServer(store, logs, port), tab)) {
                history.tabOf(String.valueOf(
                        store.copyOf(runs + "/r").manifest().cluster().get("application_id")));
                browser.resize(1400, 900);
                browser.open(tab + "run/?id=r");
                browser.await("document.querySelector('#quorum-continued a')");
                browser.evaluate("document.querySelector('#quorum-continued a').click()");
                browser.await("document.querySelector('[aria-label=Loss]')?.ariaDescription === 'resumed at round "
                        + rounds + "'");
                browser.screenshot(SCREENSHOTS.resolve("object-store.png"));
                assertThat(browser.text("#quorum-heading .state")).isEqualTo("done");
                assertThat(browser.text("#quorum-report")).endsWith(runs + "/r/report.html");
            }
        }
    }

    /** Spark's own server, as the manual sets it up. */
    private JobProcess historyServer(ObjectStore store, String logs, int port) {
        String settings = store.settings().entrySet().stream()
                .map(setting -> " -D" + setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining());
        List<String> command = new ArrayList<>(JobProcess.daemon(directory, "history.HistoryServer"));
        command.add(
                1,
                "SPARK_HISTORY_OPTS=-Dspark.history.fs.logDirectory=" + logs + " -Dspark.history.ui.port=" + port
                        + settings);
        command.add(
                1,
                "SPARK_DIST_CLASSPATH="
                        + ObjectStore.client().stream().map(Path::toString).collect(Collectors.joining(":")));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }
}
