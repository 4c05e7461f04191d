package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.cli.JobProcess;
import org.quorumsgd.cli.RunFiles;

@Tag("cluster")
final class LazyExecutorsIT {
    @Test
    void executorsWithADeviceAgreeWithTheCpu(@TempDir Path directory) {
        List<String> options =
                JobProcess.localOptions(Path.of("target/test-classes").toAbsolutePath());
        options.addAll(List.of("--conf", "spark.plugins=" + LazyDevice.class.getName()));
        List<String> command = JobProcess.submission(directory, "local-cluster[2,1,1024]", options);
        command.addAll(LazyRunTest.arguments(directory, "lazy", LazyRunTest.RESNET));

        try (JobProcess run = JobProcess.start(directory, command.toArray(String[]::new))) {
            assertThat(run.exitCode()).as(run::logs).isZero();
        }

        LazyRunTest.assertAgrees(
                new RunFiles(directory.resolve("lazy")), LazyRunTest.train(directory, "cpu", LazyRunTest.RESNET));
    }
}
