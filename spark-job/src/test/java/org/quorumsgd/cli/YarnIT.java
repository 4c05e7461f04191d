package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.hadoop.yarn.api.records.ApplicationReport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.RunStatus;

/** Runs on YARN and HDFS: their bits, their exit codes in both deploy modes, containers that are lost, GPUs that are asked for. */
@Tag("cluster")
final class YarnIT {
    private static final int ROUNDS = 50;
    private static final String JAR = "/apps/quorum/quorum.jar";

    private static final String SHORT = """
            agents = 2
            batch-size = 8
            coupling { gain = 2.0, period = 2 }
            learning-rate.initial = 0.02
            model { preset = mlp, hidden = [32], dropout = 0.3 }
            lineage.cut-every-rounds = 7
            probe.every-epochs = 0
            theory.lanczos-steps = 0
            """;

    private static final List<String> ONE_EXECUTOR = List.of("--conf", "spark.executor.instances=1");

    /** What passes between the processes of a run, and what lies on their disks, is nobody's business. */
    private static final List<String> SECURE = List.of(
            "--conf", "spark.authenticate=true",
            "--conf", "spark.network.crypto.enabled=true",
            "--conf", "spark.io.encryption.enabled=true");

    @TempDir
    private static Path directory;

    private static YarnCluster cluster;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = YarnCluster.start(directory);
        cluster.put(JobProcess.JAR, JAR);
    }

    @AfterAll
    static void stopCluster() throws IOException {
        cluster.close();
    }

    @Tag("long")
    @Test
    void clientModeTrainsShardedOnGpusOfYarnEncryptedWithDataAndRunOnHdfs() throws IOException {
        cluster.put(Digits.writtenTo(directory.resolve("digits")), "/data/digits");
        Path configuration = write("on-hdfs.conf", SHORT + """
                rounds = 8, placement = sharded
                data { format = idx, path = "%s" }
                """.formatted(cluster.uri("/data/digits")));
        Path seen = directory.resolve("discovered");
        Path script = Files.writeString(directory.resolve("gpus"), """
                #!/bin/sh
                echo "$CONTAINER_ID" >>%s
                echo '{"name": "gpu", "addresses": ["0"]}'
                """.formatted(seen));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rw-r--r--"));

        try (JobProcess job = submit("client", onGpus(script), train(configuration.toString(), "gpus"))) {
            cluster.endsWith(job, ExitCode.DONE);
        }

        assertThat(sha256("gpus")).isEqualTo(Oracle.sha256(configuration));
        assertThat(Files.readAllLines(seen))
                .as("containers that looked for GPUs")
                .hasSize(2)
                .doesNotHaveDuplicates();
        Map<String, Long> used =
                application("gpus").getApplicationResourceUsageReport().getResourceSecondsMap();
        assertThat(used.get("yarn.io/gpu"))
                .as("GPU-seconds that YARN has counted: %s", used)
                .isPositive();
    }

    @Tag("long")
    @Test
    void clusterModeReadsIncludedFilesAndGivesTheBitsOfTheOracle() throws IOException {
        write("nightly/common.inc", SHORT);
        Path configuration = write("nightly/run.conf", "include \"common.inc\"\nrounds = 8");
        try (JobProcess job =
                quorum(JobProcess.sparkOptions(), ONE_EXECUTOR, train(configuration.toString(), "included"))) {
            cluster.endsWith(job, ExitCode.DONE);
        }
        assertThat(sha256("included")).isEqualTo(Oracle.sha256(configuration));
    }

    /** Training uses the jar that YARN hands out, and a configuration that includes a file. */
    @Test
    void clusterModeTrainsOnATableAndScoresItAsLocalModeDoes() throws IOException {
        String model = "model { preset = mlp, hidden = [8] }";
        cluster.put(ClusterTable.write(directory.resolve("customers.csv")), "/data/customers.csv");
        String table = cluster.uri("/data/customers.csv");
        write("tables/common.inc", ClusterTable.configuration(table, model));
        Path configuration = write("tables/run.conf", "include \"common.inc\"");

        try (JobProcess job =
                quorum(JobProcess.sparkOptions(), ONE_EXECUTOR, train(configuration.toString(), "table"))) {
            cluster.endsWith(job, ExitCode.DONE);
        }
        try (JobProcess job =
                quorum(ONE_EXECUTOR, ClusterTable.score(cluster.uri("/runs/table"), table, "relative/scores"))) {
            cluster.endsWith(job, ExitCode.DONE);
        }
        new ClusterTable(directory.resolve("local-table"))
                .assertSameAsLocal(
                        model,
                        cluster.copyOf("/runs/table"),
                        cluster.copyOf("/user/" + System.getProperty("user.name") + "/relative/scores")
                                .directory());
    }

    /** Python comes from an archive, whose relative path only the containers can resolve. The model's file comes by --files. */
    @Tag("long")
    @Test
    void clusterModeTrainsAPyTorchModelAndScoresItAsLocalModeDoes() throws IOException {
        cluster.put(ClusterTable.write(directory.resolve("module/customers.csv")), "/module/customers.csv");
        String table = cluster.uri("/module/customers.csv");
        Path configuration = write("module/run.conf", ClusterModule.configuration(table, "churn.py:parts"));
        Path python =
                write("environment/bin/python", "#!/bin/sh\nexec " + ClusterModule.python(directory) + " \"$@\"\n");
        Files.setPosixFilePermissions(python, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path archive = directory.resolve("environment.tar.gz");
        try (JobProcess tar = JobProcess.start(
                directory, "tar", "-czf", archive.toString(), "-C", directory + "/environment", "bin")) {
            tar.endsWith(ExitCode.DONE);
        }
        List<String> options = new ArrayList<>(ONE_EXECUTOR);
        options.addAll(List.of("--archives", archive + "#environment"));
        options.addAll(
                List.of("--files", write("module/churn.py", ClusterModule.CODE).toString()));
        options.addAll(List.of("--conf", "spark.pyspark.python=./environment/bin/python"));
        options.addAll(List.of("--conf", "spark.executor.memoryOverhead=1g"));

        try (JobProcess job = quorum(JobProcess.sparkOptions(), options, train(configuration.toString(), "module"))) {
            cluster.endsWith(job, ExitCode.DONE);
        }
        try (JobProcess job = quorum(
                options, ClusterTable.score(cluster.uri("/runs/module"), table, cluster.uri("/module/scores")))) {
            cluster.endsWith(job, ExitCode.DONE);
        }
        new ClusterModule(directory.resolve("local-module"))
                .assertSameAsLocal(
                        cluster.copyOf("/runs/module"),
                        cluster.copyOf("/module/scores").directory());
    }

    @Tag("long")
    @Test
    void clusterModeChecksATableAndRejectsAWrongOneWithCode2() throws IOException {
        String table =
                "agents = 2, data { format = table, table = \"SELECT double(id) x, id % 2 y FROM range(60)\" }\n";
        Path right = write("right.conf", table + "data.label-column = y");
        Path wrong = write("wrong.conf", table + "data.label-column = missing");
        try (JobProcess job = quorum(ONE_EXECUTOR, List.of("check", right.toString()))) {
            cluster.endsWith(job, ExitCode.DONE);
        }
        try (JobProcess job = quorum(ONE_EXECUTOR, train(wrong.toString(), "wrong"))) {
            cluster.endsWith(job, ExitCode.INVALID_INPUT);
        }
        assertThat(cluster.exists("/runs/wrong")).isFalse();
    }

    @Tag("long")
    @Test
    void clusterModeLosesAContainerAndNoBit() throws IOException {
        Path configuration = write("killed.conf", SHORT + "rounds = " + ROUNDS);
        try (JobProcess job = quorum(ONE_EXECUTOR, train(configuration.toString(), "killed"))) {
            job.await("executors", () -> cluster.executors().size() == 1);
            List<ProcessHandle> executors = cluster.executors();
            job.await("round 9", () -> cluster.roundsSoFar("/runs/killed") >= 9);
            executors.forEach(ProcessHandle::destroyForcibly);
            assertThat(cluster.roundsSoFar("/runs/killed"))
                    .as("rounds done when it died")
                    .isLessThan(ROUNDS);
            job.await(
                    "another executor",
                    () -> cluster.executors().stream().anyMatch(executor -> !executors.contains(executor)));
            cluster.endsWith(job, ExitCode.DONE);
        }
        assertThat(sha256("killed")).isEqualTo(Oracle.sha256(configuration));

        // Nothing is left to do: no executor is asked for, and the application succeeds all the same.
        try (JobProcess again = quorum(List.of(), train(configuration.toString(), "killed", "--resume"))) {
            cluster.endsWith(again, ExitCode.DONE);
        }
    }

    @Tag("long")
    @Test
    void divergenceComesThroughInBothModes() throws IOException {
        Path diverging = write("diverging.conf", SHORT + "rounds = 50, learning-rate.initial = 1e9");

        try (JobProcess here = submit("client", ONE_EXECUTOR, train(diverging.toString(), "client-3"));
                JobProcess there = quorum(ONE_EXECUTOR, train(diverging.toString(), "cluster-3"))) {
            cluster.endsWith(here, ExitCode.DIVERGED);
            cluster.endsWith(there, ExitCode.DIVERGED);
        }
        assertThat(cluster.copyOf("/runs/cluster-3").manifest().status()).isEqualTo(RunStatus.DIVERGED);
    }

    @Test
    void exitCodesComeThroughInBothModes() throws IOException {
        Path noData = write("no-data.conf", noData());
        Path invalid = write("invalid.conf", "coupling.gian = 1, agents = 0");

        try (JobProcess here = submit("client", List.of(), train(noData.toString(), "client-2"));
                JobProcess there = quorum(List.of(), train(noData.toString(), "cluster-2"))) {
            cluster.endsWith(here, ExitCode.INVALID_INPUT);
            cluster.endsWith(there, ExitCode.INVALID_INPUT);
            assertThat(there.err()).anyMatch(line -> line.startsWith("Invalid data directory: "));
        }
        assertThat(cluster.exists("/runs/cluster-2"))
                .as("refused input writes nothing")
                .isFalse();

        int before = applications();
        try (JobProcess job = quorum(List.of(), train(invalid.toString(), "invalid"))) {
            cluster.endsWith(job, ExitCode.INVALID_INPUT);
            assertThat(job.err())
                    .containsExactly(
                            "Unknown key coupling.gian in " + invalid + " (did you mean coupling.gain?)",
                            "Invalid agents: 0 (expected a whole number >= 1 and < 2^31)");
        }
        assertThat(applications()).as("a bad configuration never gets to YARN").isEqualTo(before);
    }

    @Tag("long")
    @Test
    void aDriverThatIsToldToEndInClusterModeLeavesACheckpointAndCode4() throws IOException {
        Path configuration = write("long.conf", SHORT + "rounds = 100000");
        try (JobProcess job = quorum(ONE_EXECUTOR, train(configuration.toString(), "cluster-4"))) {
            job.await("round 3", () -> cluster.roundsSoFar("/runs/cluster-4") >= 3);
            cluster.drivers().forEach(driver -> job.signal("TERM", driver));
            cluster.endsWith(job, ExitCode.INTERRUPTED);
        }
        assertThat(cluster.copyOf("/runs/cluster-4").manifest().status()).isEqualTo(RunStatus.INTERRUPTED);
        assertThat(cluster.exists("/runs/cluster-4/checkpoints")).isTrue();
    }

    /** Spark's own client ends with 1; who submits without {@code bin/quorum} asks YARN for the code. */
    @Tag("long")
    @Test
    void plainSparkSubmitInClusterModeLeavesExitCodeAndReasonsInYarnsReport() throws IOException {
        Path configuration = write("plain.conf", noData());
        try (JobProcess job = submit(
                "cluster",
                List.of("--name", "quorum plain", "--files", configuration.toString()),
                train("plain.conf", "plain"))) {
            cluster.endsWith(job, ExitCode.FAILED);
        }
        assertThat(application("plain").getDiagnostics().lines())
                .satisfiesExactly(
                        code -> assertThat(code).endsWith("User application exited with status 2"),
                        reason -> assertThat(reason).startsWith("Invalid data directory: " + cluster.uri("/missing")));
    }

    private static String noData() {
        return SHORT + "data { format = idx, path = \"" + cluster.uri("/missing") + "\" }";
    }

    /** With {@code bin/quorum}, in cluster mode as conf/yarn has it. */
    private static JobProcess quorum(List<String> options, List<String> job) {
        return quorum(JobProcess.localOptions(), options, job);
    }

    private static JobProcess quorum(List<String> ofAnyCluster, List<String> options, List<String> job) {
        List<String> command = new ArrayList<>(environment());
        command.add(JobProcess.REPOSITORY.resolve("bin/quorum").toString());
        command.addAll(job);
        command.addAll(List.of("--", "--properties-file", properties("cpu")));
        command.addAll(cluster.sparkOptions(ofAnyCluster));
        command.addAll(options);
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    /** With nothing but Spark. */
    private static JobProcess submit(String mode, List<String> options, List<String> job) {
        List<String> command = new ArrayList<>(environment());
        command.add(JobProcess.sparkHome(directory).resolve("bin/spark-submit").toString());
        command.addAll(List.of("--class", "org.quorumsgd.cli.Quorum", "--master", "yarn", "--deploy-mode", mode));
        command.addAll(cluster.sparkOptions(JobProcess.localOptions()));
        command.addAll(options);
        command.add(cluster.uri(JAR));
        command.addAll(job);
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    private static List<String> onGpus(Path script) {
        List<String> options = new ArrayList<>(SECURE);
        options.addAll(List.of("--properties-file", properties("gpu")));
        options.addAll(List.of("--conf", "spark.yarn.dist.files=" + script));
        options.addAll(List.of("--conf", "spark.executor.cores=1", "--conf", "spark.task.cpus=1"));
        // There is no GPU behind the address.
        options.addAll(List.of("--conf", "spark.quorum.gpu.required=false", "--conf", "spark.yarn.dist.archives="));
        return options;
    }

    private static String properties(String kind) {
        return JobProcess.REPOSITORY
                .resolve("conf/yarn/" + kind + ".properties")
                .toString();
    }

    private static List<String> environment() {
        return List.of("env", "HADOOP_CONF_DIR=" + cluster.conf(), "QUORUM_JAR=" + cluster.uri(JAR));
    }

    private static List<String> train(String configuration, String id, String... more) {
        List<String> job = new ArrayList<>(List.of("train", configuration));
        job.addAll(List.of("--out", cluster.uri("/runs"), "--run-id", id));
        job.addAll(List.of(more));
        return job;
    }

    private static Path write(String name, String configuration) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, configuration);
    }

    private static String sha256(String id) throws IOException {
        return Objects.requireNonNull(cluster.copyOf("/runs/" + id).summary().quorumSha256());
    }

    private static int applications() throws IOException {
        return cluster.applications().size();
    }

    private static ApplicationReport application(String id) throws IOException {
        return cluster.applications().stream()
                .filter(each -> each.getName().equals("quorum " + id))
                .findFirst()
                .orElseThrow();
    }
}
