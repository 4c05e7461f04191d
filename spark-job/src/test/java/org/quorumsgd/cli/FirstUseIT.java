package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs bin/quorum in a clone that was never built. Scripts stand in for Maven and Java. */
final class FirstUseIT {
    @TempDir
    private Path clone;

    @BeforeEach
    void writeClone() throws IOException {
        for (String source :
                List.of("pom.xml", "python/quorumsgd", "common", "notebooks-export", "conf/spark-defaults.conf")) {
            script(source, "");
        }
        script("bin/quorum", Files.readString(JobProcess.REPOSITORY.resolve("bin/quorum")));
        script("spark-job/embedded-spark/target/spark-home/bin/spark-submit", "");
        script("bin/java", "cat spark-job/target/quorum.jar");
        script("bin/build", """
                mkdir -p spark-job/target
                echo begun >>spark-job/target/quorum.jar
                sleep 1
                echo finished >>spark-job/target/quorum.jar
                """);
    }

    @Test
    void concurrentCommandsBuildOnceAndRunTheFinishedJar() {
        try (JobProcess first = start("bin/quorum --version");
                JobProcess second = start("bin/quorum --version")) {
            assertRanTheFinishedJar(first);
            assertRanTheFinishedJar(second);
        }
    }

    @Test
    void aCommandDoesNotWaitForItsCallersLockOnTheCheckout() {
        try (JobProcess locked = start("flock . timeout 60 bin/quorum --version")) {
            assertRanTheFinishedJar(locked);
        }
    }

    @Test
    void aGpuBuildIsRebuiltAsOne() throws IOException {
        script("bin/build", "echo $1 >spark-job/target/quorum.jar");
        script("bin/mvn", "");
        script("spark-job/target/quorum.jar", "org/bytedeco/pytorch/linux-x86_64-gpu/libjnitorch.so");
        String rebuild = "touch -d yesterday spark-job/target/quorum.jar; PATH=$PWD/bin:$PATH bin/quorum --version;";

        try (JobProcess twice = start(rebuild + rebuild)) {
            assertThat(twice.exitCode()).as(twice::logs).isZero();
            assertThat(twice.out())
                    .as("with the library in the jar, and then without")
                    .containsExactly("-Pbenchmarks,spark4,gpu", "-Pbenchmarks,spark4");
        }
    }

    @Test
    void aMacWithoutFlockBuildsAndRehearsesNoNativeModel() throws IOException {
        script("bin/flock", "exit 127");
        script("bin/uname", "echo Darwin arm64");
        script("bin/rehearsal", "echo $1 $2 >commands");
        script("bin/share-classes", Files.readString(JobProcess.REPOSITORY.resolve("bin/share-classes")));
        try (JobProcess mac = start(
                "PATH=$PWD/bin:$PATH; bin/quorum --version && mv bin/rehearsal bin/quorum && bin/share-classes")) {
            assertRanTheFinishedJar(mac);
        }
        assertThat(clone.resolve("commands")).content().startsWith("init ").contains("rows.csv");
    }

    @Test
    void aDriverInTheClusterGetsMlflowsSettingsButNoSecret() throws IOException {
        script("bin/install-data", "");
        script("bin/driver-exit-code", "printf '%s\\n' \"$@\"");
        List<String> settings = List.of(
                "MLFLOW_TRACKING_URI=http://tracking.invalid",
                "MLFLOW_WORKSPACE=team-a",
                "MLFLOW_EXPERIMENT_NAME=/Users/ann@example.org/churn",
                "MLFLOW_HTTP_REQUEST_MAX_RETRIES=2");
        String submit = " bin/quorum train run.conf --master k8s://cluster.invalid -- --deploy-mode cluster";

        try (JobProcess submitted = start(String.join(" ", settings) + " MLFLOW_TRACKING_TOKEN=made-up" + submit
                + "; MLFLOW_TRACKING_URI=http://ann:made-up@tracking.invalid" + submit)) {
            assertThat(submitted.exitCode()).as(submitted::logs).isZero();
            for (String setting : settings) {
                assertThat(submitted.out())
                        .contains("spark.kubernetes.driverEnv." + setting, "spark.yarn.appMasterEnv." + setting);
            }
            assertThat(submitted.out()).noneMatch(line -> line.contains("made-up"));
        }
    }

    private JobProcess start(String command) {
        return JobProcess.start(
                clone,
                "env",
                "-C",
                clone.toString(),
                "JAVA_HOME=" + clone,
                "QUORUM_BUILT=",
                "QUORUM_SPARK=",
                "bash",
                "-c",
                command);
    }

    private static void assertRanTheFinishedJar(JobProcess process) {
        assertThat(process.exitCode()).as(process::logs).isZero();
        assertThat(process.out()).containsExactly("begun", "finished");
    }

    private void script(String name, String text) throws IOException {
        Path file = clone.resolve(name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }
}
