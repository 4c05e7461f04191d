package org.quorumsgd.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.cli.ClusterModule;
import org.quorumsgd.cli.ClusterTable;
import org.quorumsgd.cli.JobProcess;
import org.quorumsgd.cli.Oracle;
import org.quorumsgd.cli.RunFiles;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.run.RunStatus;

/** conf/k8s on a real control plane, submitted with the rights of {@code quorum-submitter}. The {@link Kubelet} is a stand-in. */
@Tag("cluster")
final class KubernetesIT {
    private static final Path FILES = JobProcess.REPOSITORY.resolve("conf/k8s");
    private static final int ROUNDS = 50;

    private static final String TRAINING = """
            name = kubernetes, seed = 7, agents = 2, batch-size = 8, rounds = %d, coupling.period = 8, evaluation.every-epochs = 1000
            theory.lanczos-steps = 0, probe.every-epochs = 0
            data.train-limit = 200
            model { preset = mlp, hidden = [64], dropout = 0.3 }
            """.formatted(ROUNDS);

    @TempDir
    private Path directory;

    private ControlPlane cluster;
    private Kubelet kubelet;

    @BeforeEach
    void startCluster() throws IOException {
        cluster = new ControlPlane(directory);
        kubelet = new Kubelet(cluster, directory);
        kubelet.pull("quorum:" + version(), Image.ofDockerfile(directory));
    }

    @AfterEach
    void stopCluster() throws IOException {
        try (ControlPlane last = cluster) {
            kubelet.close();
            assertThat(last.refused()).isEmpty();
        }
    }

    @Test
    void clusterModeGivesTheBitsOfTheOracleInPodsOfTheTemplates() throws IOException {
        configure(Map.of("run.conf", TRAINING + "rounds = 4"));
        List<String> options = new ArrayList<>(gpu());
        options.addAll(List.of("--conf", "spark.executor.instances=1"));
        try (JobProcess submission = submit("run.conf", "run", options)) {
            submission.await("an executor", () -> executors("Running").size() == 1);
            JsonNode executor = executors("Running").get(0);
            assertIsOfTheTemplate(kubelet.pods("spark-role", "driver").get(0));
            assertIsOfTheTemplate(executor);
            assertThat(executor.at("/spec/topologySpreadConstraints/0/matchLabelKeys/0")
                            .asText())
                    .isEqualTo("spark-app-selector");
            assertThat(executor.at("/spec/containers/0/resources/limits")
                            .path("nvidia.com/gpu")
                            .asText())
                    .isEqualTo("1");
            assertThat(submission.exitCode()).as(said(submission)).isZero();
            assertThat(submission.err()).as("what schedulers read").anyMatch(line -> line.endsWith(" exit code: 0"));
        }
        assertThat(run("run").summary().quorumSha256()).isEqualTo(Oracle.sha256(directory.resolve("run.conf")));
        String night = cluster.kubectl(
                "apply", "-k", FILES + "-overlay", "--as=engineer", "--as-group=quorum-users", "-o", "json");
        assertThat(ControlPlane.parse(night).findPath("containers").path(0).toString())
                .contains("\"image\":\"registry.example.org/quorum:", "\"value\":\"registry.example.org/quorum:");
    }

    @Tag("long")
    @Test
    void clusterModeTrainsOnATableAndScoresItAsLocalModeDoes() throws IOException {
        String model = "model.preset = table";
        Path volume = kubelet.volume();
        ClusterTable.write(volume.resolve("customers.csv"));
        String table = "/data/quorum/runs/customers.csv";
        configure(Map.of("table.conf", ClusterTable.configuration(table, model)));
        List<String> oneExecutor = List.of("--conf", "spark.executor.instances=1");

        try (JobProcess submission = submit("table.conf", "table", oneExecutor)) {
            assertThat(submission.exitCode()).as(said(submission)).isZero();
        }
        try (JobProcess submission =
                submit(ClusterTable.score("/data/quorum/runs/table", table, "scores"), oneExecutor)) {
            assertThat(submission.exitCode()).as(said(submission)).isEqualTo(2);
            assertThat(said(submission)).contains("Invalid destination: file:/opt/spark/work-dir/scores (");
        }
        List<String> score = ClusterTable.score("/data/quorum/runs/table", table, "/data/quorum/runs/scores");
        try (JobProcess submission = submit(score, oneExecutor)) {
            assertThat(submission.exitCode()).as(said(submission)).isZero();
        }
        new ClusterTable(directory.resolve("local-table"))
                .assertSameAsLocal(model, run("table"), volume.resolve("scores"));
    }

    @Tag("long")
    @Test
    void clusterModeTrainsAPyTorchModelAndScoresItAsLocalModeDoes() throws IOException {
        Path volume = kubelet.volume();
        ClusterTable.write(volume.resolve("customers.csv"));
        String table = "/data/quorum/runs/customers.csv";
        configure(Map.of(
                "module.conf",
                ClusterModule.configuration(table, "/etc/quorum/churn.py:parts"),
                "churn.py",
                ClusterModule.CODE));
        List<String> options = List.of(
                "--conf",
                "spark.executor.instances=1",
                "--conf",
                "spark.pyspark.python=" + ClusterModule.python(directory));

        try (JobProcess submission = submit("module.conf", "module", options)) {
            assertThat(submission.exitCode()).as(said(submission)).isZero();
        }
        List<String> score = ClusterTable.score("/data/quorum/runs/module", table, "/data/quorum/runs/scores");
        try (JobProcess submission = submit(score, options)) {
            assertThat(submission.exitCode()).as(said(submission)).isZero();
        }
        new ClusterModule(directory.resolve("local-module")).assertSameAsLocal(run("module"), volume.resolve("scores"));
    }

    @Tag("long")
    @Test
    void anExecutorsPodThatIsDeletedChangesNoBit() throws IOException {
        configure(Map.of("run.conf", TRAINING));
        RunFiles run = run("run");
        try (JobProcess submission = submit("run.conf", "run", gpu())) {
            submission.await("two executors", () -> executors("Running").size() == 2);
            submission.await("round 3", () -> run.roundsSoFar() >= 3);
            JsonNode executor = executors("Running").get(0);
            cluster.kubectl("delete", "pod", Kubelet.name(executor));

            assertThat(submission.exitCode()).as(said(submission)).isZero();
            assertThat(executor.at("/metadata/labels/spark-exec-id").asText())
                    .isIn(hosts(run, 3))
                    .isNotIn(hosts(run, ROUNDS));
        }
        assertThat(run.summary().quorumSha256()).isEqualTo(Oracle.sha256(directory.resolve("run.conf")));
    }

    @Tag("long")
    @Test
    void theWrapperEndsWithTheDriversExitCode() throws IOException {
        configure(Map.of("bad.conf", "coupling.gian = 1"));
        try (JobProcess submission = submit("bad.conf", "bad", List.of())) {
            assertThat(submission.exitCode()).as(said(submission)).isEqualTo(2);
            assertThat(kubelet.logs()).contains("did you mean coupling.gain?");
        }
    }

    @Tag("long")
    @Test
    void aRunThatWouldStayInTheDriversPodIsRefused() throws IOException {
        configure(Map.of("run.conf", TRAINING));
        try (JobProcess submission = submit(List.of("train", "/etc/quorum/run.conf"), List.of())) {
            assertThat(submission.exitCode()).as(said(submission)).isEqualTo(2);
            assertThat(kubelet.logs())
                    .contains(
                            "Invalid output directory: file:/opt/spark/work-dir/runs (",
                            "deleted with the driver's pod)");
        }
        assertThat(kubelet.pods("spark-role", "executor")).isEmpty();
    }

    @Tag("long")
    @Test
    void theExitCodeArrivesAfterExecutorsHaveRun() throws IOException {
        configure(Map.of("fast.conf", "agents = 2, rounds = 50, learning-rate.initial = 1e9, model.hidden = [16]"));
        try (JobProcess submission = submit("fast.conf", "fast", List.of())) {
            assertThat(submission.exitCode()).as(said(submission)).isEqualTo(3);
        }
        assertThat(run("fast").summary().status()).isEqualTo(RunStatus.DIVERGED);
    }

    @Tag("long")
    @Test
    void aNightWhoseExecutorsCannotStartFailsWithTheCause() throws IOException {
        configure(Map.of("run.conf", TRAINING + "batch.grid.seed = [1]"));
        Path notified = kubelet.volume().resolve("notified");
        List<String> options = List.of(
                "--conf", "spark.kubernetes.executor.container.image=unknown:1",
                "--conf", "spark.scheduler.maxRegisteredResourcesWaitingTime=1s",
                "--conf", "spark.quorum.executors.timeout=3s");
        List<String> night = List.of(
                "batch",
                "/etc/quorum/run.conf",
                "--out",
                "/data/quorum/runs",
                "--date",
                "2026-03-01",
                "--notify",
                "cat >/data/quorum/runs/notified");

        try (JobProcess submission = submit(night, options)) {
            assertThat(submission.exitCode()).as(said(submission)).isEqualTo(1);
        }

        assertThat(notified).content().contains("no executor has started within spark.quorum.executors.timeout = 3s");
    }

    @Tag("long")
    @Test
    void aNightOnAnUploadedTableHasItsScheduledDateAndIsNotRetriedAfterARefusal() throws IOException {
        Path home = directory.resolve("quorum");
        Files.createDirectories(home.resolve("examples"));
        Files.createSymbolicLink(home.resolve("conf"), FILES.getParent());
        Path table = Files.write(
                home.resolve("examples/penguins.csv"),
                IntStream.range(0, 300)
                        .mapToObj(row -> row == 0 ? "x,y" : row + ",1.5")
                        .toList());
        Files.writeString(home.resolve("night.conf"), """
                agents = 2, effort = fast, model { preset = table, loss = squared }
                data { path = /data/quorum/runs/penguins.csv, label-column = y }
                start.from = last-night, batch.runs = [{ label = model }]
                """);
        Files.write(
                home.resolve("spark.properties"),
                Stream.concat(sparkOptions().stream(), Stream.of("spark.executor.instances=1"))
                        .filter(word -> !word.equals("--conf"))
                        .toList());
        LocalDate yesterday = LocalDate.now(ZoneOffset.UTC).minusDays(1);
        String job = "quorum-nightly-" + yesterday.atTime(23, 50).toEpochSecond(ZoneOffset.UTC) / 60;

        follow(
                home,
                "kubectl apply -f conf/k8s/cronjob.yaml\n" + blocksOfTheManual().get(2));
        assertThat(kubelet.volume().resolve("penguins.csv")).hasSameBinaryContentAs(table);
        follow(
                home,
                "kubectl create configmap quorum-nightly --from-file=night.conf --from-file=spark.properties\n"
                        + "kubectl create job --from=cronjob/quorum-nightly " + job);
        try (JobProcess waiting = start(home, "kubectl wait job/" + job + " --for=condition=Failed --timeout=280s")) {
            waiting.await(
                    "the end of the Job, or a retry",
                    () -> kubelet.pods("job-name", job).size() > 1
                            || !waiting.out().isEmpty());
        }

        assertThat(kubelet.pods("job-name", job)).as(kubelet.logs()).hasSize(1);
        assertThat(cluster.get("job/" + job).at("/status/conditions").findValuesAsText("reason"))
                .contains("PodFailurePolicy");
        assertThat(kubelet.volume().resolve("nightly-" + yesterday + "/model/refused.txt"))
                .exists();
    }

    /** Runs every block of the manual's section as it is written, in a directory like the unpacked tarball. */
    @Tag("long")
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theManualBuildsTheImageRetrainsOnTwoNightsAndScores() throws IOException {
        List<String> blocks = blocksOfTheManual();
        Path home = unpacked();
        assertThat(blocks).hasSize(6);

        follow(home, blocks.get(0));
        kubelet.pull("registry.example.org/quorum:" + version(), Image.pushedTo(directory.resolve("registry")));
        Path table = Files.createDirectories(home.resolve("examples")).resolve("penguins.csv");
        List<String> rows = Files.readAllLines(JobProcess.REPOSITORY.resolve("examples/penguins.csv"));
        Files.write(table, rows.subList(0, rows.size() - 10));
        follow(
                home,
                String.join("", blocks.subList(1, 4))
                        + "kubectl wait job/first-night --for=condition=Complete --timeout=290s");
        assertThat(executors("Running")).isEmpty();

        Files.write(table, rows);
        String night = LocalDate.now(ZoneOffset.UTC).plusDays(1).toString();
        follow(home, blocks.get(2) + blocks.get(4).replaceAll("\\d{4}-\\d\\d-\\d\\d", night));
        RunFiles second = run("nightly-" + night + "/model");
        try (JobProcess waiting = start(home, "kubectl wait job/again --for=condition=Complete --timeout=600s")) {
            waiting.await("round 2 of the second night", () -> second.roundsSoFar() >= 2);
            cluster.kubectl("delete", "pod", Kubelet.name(executors("Running").get(0)));
            assertThat(waiting.exitCode()).as(kubelet.logs()).isZero();
        }
        assertThat(kubelet.logs()).containsIgnoringCase("decommission").contains("344 rows scored");
        assertThat(kubelet.volume().resolve("nightly-last-good/model/last-good.txt"))
                .content()
                .contains(night);
        assertThat(kubelet.volume().resolve("scores-" + night + "/_SUCCESS")).exists();

        Files.writeString(home.resolve("my.conf"), TRAINING + "rounds = 4");
        follow(home, blocks.get(5));
        assertThat(run("first").summary().quorumSha256()).isEqualTo(Oracle.sha256(home.resolve("my.conf")));
        follow(
                home,
                "kubectl auth can-i create pods --subresource=portforward; kubectl auth can-i get pods --subresource=log");
    }

    private static List<String> blocksOfTheManual() throws IOException {
        String section = Files.readString(JobProcess.REPOSITORY.resolve("docs/clusters.md"))
                .replaceAll("(?s).*\n## Kubernetes\n(.*?)\n## .*", "$1");
        return Pattern.compile("(?s)```\n(.*?)```")
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Also builds the stand-in for Spark's image, and edits the overlay as a user with a small machine would. */
    private Path unpacked() throws IOException {
        Path home = directory.resolve("quorum");
        Files.createDirectories(home.resolve("lib"));
        Image.executable(Files.createDirectories(directory.resolve("tools")).resolve("docker"), "docker.sh");
        Files.copy(JobProcess.JAR, home.resolve("lib/quorum.jar"));
        StringBuilder script = new StringBuilder(
                "cp -RL %1$s/bin %1$s/conf .\nmkdir -p ../base/opt/spark/work-dir\n".formatted(JobProcess.REPOSITORY));
        Image.spark(directory).forEach((path, source) -> script.append("cp -RL " + source + " ../base" + path + "\n"));
        script.append("""
                printf 'FROM scratch\\nCOPY opt /opt\\n' >../base/Dockerfile
                docker build -t "docker.io/$(sed -n 's/^FROM //p' conf/k8s/Dockerfile)" ../base
                echo 'effort = fast' >>conf/k8s-overlay/penguins.conf
                """);
        follow(home, script.toString());
        Files.write(
                home.resolve("conf/k8s-overlay/spark.properties"),
                sparkOptions().stream().filter(word -> !word.equals("--conf")).toList(),
                StandardOpenOption.APPEND);
        return home;
    }

    private void follow(Path home, String commands) {
        try (JobProcess shell = start(home, commands)) {
            assertThat(shell.exitCode()).as("%s%n%s", commands, said(shell)).isZero();
        }
    }

    private JobProcess start(Path home, String commands) {
        String setting = "export PATH=%s:$PATH REGISTRY=%s SPARK_HOME=%s; cd %s\n"
                .formatted(
                        directory.resolve("tools"),
                        directory.resolve("registry"),
                        JobProcess.sparkHome(directory),
                        home);
        return JobProcess.start(
                directory,
                cluster.as("engineer", List.of("bash", "-eo", "pipefail", "-c", setting + commands))
                        .toArray(String[]::new));
    }

    private static String version() throws IOException {
        return Files.readString(FILES.resolve("cronjob.yaml")).replaceAll("(?s).*&image quorum:(\\S+).*", "$1");
    }

    private RunFiles run(String id) {
        return new RunFiles(kubelet.volume().resolve(id));
    }

    /** The executors of the agents in a round. */
    private static List<String> hosts(RunFiles run, int round) {
        return run.rows(AgentsTable.SCHEMA).stream()
                .filter(row -> row.whole(AgentsTable.ROUND) == round)
                .map(row -> Objects.requireNonNull(row.text(AgentsTable.EXECUTOR)))
                .toList();
    }

    private static void assertIsOfTheTemplate(JsonNode pod) {
        assertThat(pod.at("/metadata/labels").path("app.kubernetes.io/name").asText())
                .isEqualTo("quorum");
        assertThat(pod.at("/metadata/annotations")
                        .path("cluster-autoscaler.kubernetes.io/safe-to-evict")
                        .asText())
                .isEqualTo("false");
        assertThat(pod.at("/spec/containers/0/volumeMounts").findValuesAsText("mountPath"))
                .contains("/etc/quorum", "/data/quorum/runs");
    }

    private List<JsonNode> executors(String phase) {
        return kubelet.pods("spark-role", "executor").stream()
                .filter(pod -> pod.at("/status/phase").asText().equals(phase)
                        && !pod.path("metadata").has("deletionTimestamp"))
                .toList();
    }

    /** Makes configurations of the user's own, which the templates mount. */
    private void configure(Map<String, String> texts) throws IOException {
        List<String> command = new ArrayList<>(List.of("create", "configmap", "quorum-configurations"));
        for (Map.Entry<String, String> text : texts.entrySet()) {
            command.add("--from-file=" + Files.writeString(directory.resolve(text.getKey()), text.getValue()));
        }
        cluster.kubectl(command.toArray(String[]::new));
    }

    private JobProcess submit(String configuration, String id, List<String> furtherOptions) {
        return submit(
                List.of("train", "/etc/quorum/" + configuration, "--out", "/data/quorum/runs", "--run-id", id),
                furtherOptions);
    }

    private JobProcess submit(List<String> job, List<String> furtherOptions) {
        List<String> command = new ArrayList<>();
        command.add(JobProcess.REPOSITORY.resolve("bin/quorum").toString());
        command.addAll(job);
        command.addAll(List.of("--master", ControlPlane.MASTER, "--", "--deploy-mode", "cluster"));
        command.addAll(
                List.of("--properties-file", FILES.resolve("nightly.properties").toString()));
        command.addAll(sparkOptions());
        for (String role : List.of("driver", "executor")) {
            String template = FILES.resolve(role + ".yaml").toString();
            command.addAll(List.of("--conf", "spark.kubernetes." + role + ".podTemplateFile=" + template));
        }
        command.addAll(furtherOptions);
        return JobProcess.start(directory, cluster.as("engineer", command).toArray(String[]::new));
    }

    private static List<String> sparkOptions() {
        List<String> options = new ArrayList<>(JobProcess.sparkOptions());
        options.addAll(List.of("--conf", "spark.driver.memory=1g", "--conf", "spark.executor.instances=2"));
        // How long an agent waits for an executor that is gone.
        options.addAll(List.of("--conf", "spark.locality.wait=1s"));
        return options;
    }

    private List<String> gpu() throws IOException {
        Path script = directory.resolve("discover");
        Files.writeString(script, "#!/bin/sh\necho '{\"name\": \"gpu\", \"addresses\": [\"0\"]}'\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return List.of(
                "--conf", "spark.executor.resource.gpu.amount=1",
                "--conf", "spark.executor.resource.gpu.vendor=nvidia.com",
                "--conf", "spark.executor.resource.gpu.discoveryScript=" + script,
                "--conf", "spark.task.resource.gpu.amount=1");
    }

    private String said(JobProcess submission) {
        return submission.logs() + "\n" + kubelet.logs();
    }
}
