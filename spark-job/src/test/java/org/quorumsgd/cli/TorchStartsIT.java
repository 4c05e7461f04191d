package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.QuorumHash;

/**
 * The first gradients of libtorch, in two threads at once, in one new JVM after another: {@code -Dquorum.torch.starts} and
 * {@code -Dquorum.torch.resumptions} say how many.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.DAYS) // each process has a limit of its own
final class TorchStartsIT {
    private static final String COMMON =
            "agents = 3, batch-size = 16, model.backend = torch, theory.lanczos-steps = 0, ";

    @TempDir
    private Path directory;

    @Test
    void everyStartGivesTheBitsOfTheOracle() throws IOException {
        Path configuration = write("model.preset = boffi-cnn, rounds = 4");
        String expected = Oracle.sha256(configuration);
        for (int start = 1; start <= Integer.getInteger("quorum.torch.starts", 5); start++) {
            assertThat(hashAtTheEnd(configuration)).as("start %d", start).isEqualTo(expected);
        }
    }

    @Test
    void everyResumedRunMatchesTheReference() throws IOException {
        try (JobProcess job = train(write("model.preset = lenet, rounds = 100000"))) {
            job.await("round 28", () -> run().roundsSoFar() >= 28);
            job.signal("TERM");
            job.endsWith(ExitCode.INTERRUPTED);
            System.out.println(job.out().get(0)); // what computes
        }
        Path configuration = write("model.preset = lenet, rounds = " + (run().roundsSoFar() + 8));
        Path interrupted = Files.move(run().directory(), directory.resolve("interrupted"));
        String expected = Oracle.sha256(configuration);
        for (int time = 1; time <= Integer.getInteger("quorum.torch.resumptions", 5); time++) {
            FileUtils.copyDirectory(interrupted.toFile(), run().directory().toFile());
            assertThat(hashAtTheEnd(configuration)).as("resumption %d", time).isEqualTo(expected);
        }
    }

    /** Leaves no run behind. */
    private String hashAtTheEnd(Path configuration) throws IOException {
        try (JobProcess job = train(configuration)) {
            job.endsWith(ExitCode.DONE);
        }
        String hash = QuorumHash.sha256(run().quorum());
        FileUtils.deleteDirectory(run().directory().toFile());
        return hash;
    }

    private JobProcess train(Path configuration) {
        return JobProcess.start(
                directory,
                JobProcess.REPOSITORY.resolve("bin/quorum").toString(),
                "train",
                configuration.toString(),
                "--out",
                directory.toString(),
                "--run-id",
                "run",
                "--resume",
                "--master",
                "local[2]");
    }

    private RunFiles run() {
        return new RunFiles(directory.resolve("run"));
    }

    private Path write(String settings) throws IOException {
        return Files.writeString(directory.resolve("torch.conf"), COMMON + settings);
    }
}
