package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.platform.driver.ExitCode;

final class CompressedRunTest {
    @TempDir
    private Path directory;

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"qsgd, spread, sharded", "diloco, sharded, spread"})
    void whatAgentsHaveNotToldYetIsInTheCheckpoint(String algorithm, String before, String after)
            throws IOException, InterruptedException {
        RunFiles files = new RunFiles(directory.resolve("run"));
        Path file = write("rounds = 1000000, algorithm = " + algorithm + ", placement = " + before);
        String out = "--out=" + directory;
        InProcess.interruptedAfter(3, files, () -> InProcess.run("train", file.toString(), out, "--run-id=run"));
        String rest =
                "rounds = " + (files.summary().rounds() + 4) + ", algorithm = " + algorithm + ", placement = " + after;

        InProcess resumed = InProcess.run("train", write(rest).toString(), out, "--run-id=run", "--resume");

        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        assertThat(files.manifest().resumptions()).singleElement().matches(each -> each.afterRound() >= 3);
        assertThat(files.summary().quorumSha256())
                .isEqualTo(Oracle.sha256(file))
                .isNotEqualTo(Oracle.sha256(write(rest + ", exchange.precision = float32")))
                .isNotEqualTo(Oracle.sha256(write(rest + ", exchange.top-k = 1")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"spread", "sharded"})
    void anAgentThatDivergesSendsNoMessageAndEndsTheRun(String placement) throws IOException {
        InProcess run = InProcess.run(
                "train",
                write("learning-rate.initial = 1e30, placement = " + placement).toString(),
                "--out=" + directory);

        assertThat(run.exitCode()).as("%s", run).isEqualTo(ExitCode.DIVERGED.code);
    }

    @ParameterizedTest
    @CsvSource({
        "exchange.top-k = 0, exchange.top-k: 0",
        "exchange.top-k = 100, exchange.top-k: 100",
        "clock = virtual, exchange.precision",
        "coupling.velocity-gain = 1, coupling.velocity-gain",
        "deadline.action = quorum-fraction, deadline.action"
    })
    void whatCannotBeIsRefused(String setting, String named) throws IOException {
        InProcess check = InProcess.run("check", write(setting).toString());

        assertThat(check.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(check.err()).anyMatch(line -> line.startsWith("Invalid " + named));
    }

    @ParameterizedTest
    @CsvSource({"qsgd, slows learning", "diloco, may make the outer step unstable"})
    void tooSmallAShareIsWarnedOf(String algorithm, String warning) throws IOException {
        Path file = write("learning-rate.initial = 0.05, algorithm = " + algorithm);

        assertThat(ConfigurationLoader.fromFile(file, List.of()).warnings()).isEmpty();
        assertThat(ConfigurationLoader.fromFile(file, List.of("exchange.top-k=0.01"))
                        .warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    private Path write(String more) throws IOException {
        return Files.writeString(directory.resolve("compressed.conf"), """
                agents = 3, batch-size = 8, coupling.period = 2, model.hidden = [16], theory.lanczos-steps = 0
                exchange { precision = int8, top-k = 0.1 }
                """ + more);
    }
}
