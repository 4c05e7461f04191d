package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** A standalone cluster whose worker has a disk of its own in one place, and shares all other files with this JVM. */
@Tag("cluster")
final class LostOutputIT {
    private static final String UNSHARED =
            " (expected a directory that the driver and all executors share, such as one on HDFS, S3 or NFS)";

    @TempDir
    private static Path directory;

    private static Path unshared;
    private static Standalone cluster;
    private static JobProcess worker;

    @BeforeAll
    static void start() throws IOException {
        unshared = Files.createDirectory(directory.toRealPath().resolve("unshared"));
        cluster = Standalone.start(directory);
        worker = cluster.workerWithOwnDisk(unshared);
        String table = ClusterTable.write(directory.resolve("customers.csv")).toString();
        Path file = Files.writeString(
                directory.resolve("table.conf"), ClusterTable.configuration(table, "model.preset = table"));
        InProcess trained = InProcess.run("train", file.toString(), "--out=" + directory, "--run-id=run");
        assertThat(trained.exitCode()).as("%s", trained).isZero();
    }

    @AfterAll
    static void stop() {
        worker.close();
        cluster.close();
    }

    @Test
    void scoreRefusesADirectoryThatTheExecutorsDoNotShare() {
        assertRefused("destination: file:" + unshared + "/scores", List.of(), score("--to=" + unshared + "/scores"));
    }

    @Tag("long")
    @Test
    void scoreRefusesANewTableInSuchAWarehouse() {
        List<String> warehouse = List.of("--conf", "spark.sql.warehouse.dir=" + unshared);
        assertRefused("destination: file:" + unshared + "/scores", warehouse, score("--to=default.scores"));
    }

    @Tag("long")
    @Test
    void aRunThatIsOneTaskIsRefusedBeforeItTrains() throws IOException {
        Path file = Files.writeString(
                directory.resolve("packed.conf"),
                "problem = quadratic, agents = 2, rounds = 2000000000, placement = packed");
        assertRefused(
                "output directory: file:" + unshared,
                List.of(),
                List.of("train", file.toString(), "--out=" + unshared));
    }

    @Tag("long")
    @Test
    void whatOnlyTheDriverWritesMayBeOnItsDiskInClientMode() throws IOException {
        Path report = unshared.resolve("report.json");
        try (JobProcess job =
                submit(List.of(), "spark-internal", score("--to=" + directory + "/client", "--report=" + report))) {
            job.endsWith(ExitCode.DONE);
        }
        assertThat(report).content().contains("\"rows\" : 300");
        Files.delete(report);
    }

    @Tag("long")
    @Test
    void clusterModeRefusesTheDriversDirectoryAndWritesToSharedStorage() throws IOException {
        assertThat(inClusterMode(score("--to=scores")))
                .containsPattern(
                        "Invalid destination: file:.*/driver-.*/scores \\(expected .* deleted with the driver's directory on its worker\\)");
        assertThat(inClusterMode(score("--report=report.json"))).contains("Invalid --report: file:");
        assertThat(inClusterMode(List.of("report", directory + "/run", "--to=" + directory + "/page.html")))
                .contains("Report file:");
        assertThat(directory.resolve("page.html")).isNotEmptyFile();
    }

    private static List<String> score(String... options) {
        return Stream.concat(
                        Stream.of("score", directory + "/run", "--data=" + directory + "/customers.csv"),
                        Stream.of(options))
                .toList();
    }

    private static void assertRefused(String place, List<String> options, List<String> arguments) {
        try (JobProcess job = submit(options, "spark-internal", arguments)) {
            job.endsWith(ExitCode.INVALID_INPUT);
            assertThat(job.err()).contains("Invalid " + place + UNSHARED);
        }
        assertThat(unshared).isEmptyDirectory();
    }

    /** Returns what the driver has printed. Spark's client does not report its exit code. */
    private static String inClusterMode(List<String> arguments) throws IOException {
        List<String> options = List.of(
                "--deploy-mode", "cluster",
                "--conf", "spark.standalone.submit.waitAppCompletion=true",
                "--conf",
                        "spark.driver.extraJavaOptions=@" + JobProcess.REPOSITORY.resolve("conf/jvm.options") + " "
                                + JobProcess.LIGHT_JVM,
                "--conf", "spark.driver.memory=512m",
                "--conf", "spark.executor.memory=512m");
        try (JobProcess job = submit(options, System.getProperty("quorum.core.jar"), arguments)) {
            job.endsWith(ExitCode.DONE);
        }
        try (Stream<Path> all = Files.list(directory.resolve("work"))) {
            Path driver = all.filter(each -> each.getFileName().toString().startsWith("driver-"))
                    .max(Path::compareTo)
                    .orElseThrow();
            return Files.readString(driver.resolve("stdout")) + Files.readString(driver.resolve("stderr"));
        }
    }

    private static JobProcess submit(List<String> options, String jar, List<String> arguments) {
        List<String> all = new ArrayList<>(JobProcess.localOptions());
        all.addAll(List.of("--conf", "spark.cores.max=1")); // or Spark waits for cores that the worker lacks
        all.addAll(options);
        List<String> command = JobProcess.submission(directory, cluster.url(), all);
        command.set(command.size() - 1, jar);
        command.addAll(arguments);
        return JobProcess.start(directory, command.toArray(String[]::new));
    }
}
