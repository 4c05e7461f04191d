package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs bin/quorum in a clone that was never built. Scripts stand in for Maven and Java. */
final class FirstUseIT {
    @TempDir
    private Path clone;

    @Test
    void concurrentCommandsBuildOnceAndRunTheFinishedJar() throws IOException {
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
        String[] command = {
            "env",
            "-C",
            clone.toString(),
            "JAVA_HOME=" + clone,
            "QUORUM_BUILT=",
            "QUORUM_SPARK=",
            "bin/quorum",
            "--version"
        };

        try (JobProcess first = JobProcess.start(clone, command);
                JobProcess second = JobProcess.start(clone, command)) {
            for (JobProcess each : List.of(first, second)) {
                assertThat(each.exitCode()).as(each::logs).isZero();
                assertThat(each.out()).containsExactly("begun", "finished");
            }
        }
    }

    private void script(String name, String text) throws IOException {
        Path file = clone.resolve(name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }
}
