package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;

final class PeriodRuleTest {
    private static final String SENSING = """
            problem = quadratic, agents = 3, algorithm = diloco, rounds = 80, theory.lanczos-steps = 0, probe.every-epochs = 0
            coupling { period = 10, period-rule = spread }, quadratic.dimension = 3, learning-rate.initial = 0.01
            """;

    @TempDir
    private Path directory;

    @Test
    void aResumedRunHasTheSameRoundsAndHash() throws IOException, InterruptedException {
        Training training = Training.of(directory, SENSING);
        RunFiles run = training.files("run");
        assertThat(InProcess.interruptedAfter(3, run, () -> training.run("run", "--set=placement=spread"))
                        .exitCode())
                .isEqualTo(ExitCode.INTERRUPTED.code);
        assertThat(training.run("run", "--resume", "--set=rounds=90").err())
                .containsExactly("Invalid rounds: 90 (expected 80, as in the run to resume)");
        assertThat(training.run("run", "--resume", "--set=placement=sharded").out())
                .anyMatch(line -> line.startsWith("Resuming after round"));
        assertThat(training.run("whole").exitCode()).isZero();

        assertThat(run.summary().quorumSha256())
                .isEqualTo(training.files("whole").summary().quorumSha256());
        List<Row> rows = run.rows(RoundsTable.SCHEMA);
        assertThat(rows.stream()
                        .mapToLong(row -> row.whole(RoundsTable.LOCAL_STEPS))
                        .sum())
                .isEqualTo(800);
        assertThat(rows).anyMatch(row -> row.whole(RoundsTable.LOCAL_STEPS) != 10 && row.number(RoundsTable.PULL) != 1);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "algorithm = diloco, outer { momentum = 0.6, learning-rate = 1 }",
                "algorithm = sd-qsgd, optimiser.name = adam, learning-rate.initial = 0.003, coupling.gain = 150"
            })
    void aSteeredRunTakesItsStepsAndHasOneHashInEveryPlacementAndAfterAResume(String algorithm)
            throws IOException, InterruptedException {
        Training training = Training.of(directory, """
                model { preset = mlp, hidden = [8] }, agents = 3, batch-size = 8, epochs = 4
                coupling { period = 8, period-rule = steered }, theory.lanczos-steps = 0, probe.every-epochs = 0, checkpoint.every-rounds = 2
                """ + algorithm);
        RunFiles run = training.files("run");
        assertThat(InProcess.interruptedAfter(8, run, () -> training.run("run", "--set=placement=spread"))
                        .exitCode())
                .isEqualTo(ExitCode.INTERRUPTED.code);
        assertThat(training.run("run", "--resume", "--set=placement=sharded").out())
                .anyMatch(line -> line.startsWith("Resuming after round"));
        assertThat(training.run("whole", "--set=placement=packed").exitCode()).isZero();

        assertThat(run.summary().quorumSha256())
                .isEqualTo(training.files("whole").summary().quorumSha256());
        List<Long> lengths = run.rows(RoundsTable.SCHEMA).stream()
                .map(row -> row.whole(RoundsTable.LOCAL_STEPS))
                .toList();
        assertThat(lengths).startsWith(2L, 3L).contains(8L);
        assertThat(lengths.stream().mapToLong(length -> length).sum())
                .isEqualTo(run.summary().steps())
                .isEqualTo((long) Math.ceil(4 * 1150 / 24.0));
    }

    @ParameterizedTest
    @CsvSource({
        "steered, rounds, 80",
        "spread, algorithm, qsgd",
        "spread, coupling.every-rounds, 2",
        "spread, coupling.period-from-epoch, 1.0",
        "quadratic, deadline.action, speculate"
    })
    void whatItCannotServeIsRejected(String rule, String key, String value) throws IOException {
        InProcess run = Training.of(directory, SENSING)
                .run("run", "--set=" + key + "=" + value, "--set=coupling.period-rule=" + rule);
        assertThat(run.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(run.err())
                .singleElement()
                .asString()
                .contains("Invalid " + key + ": " + value, "period-rule = " + rule);
    }
}
